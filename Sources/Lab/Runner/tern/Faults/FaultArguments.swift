import ArgumentParser
import Basics
import Faults

/// The words after a fault's verb.
///
/// `Fault` parses them. The argument parser needs a property for each option, so the kind's options fill slots.
struct FaultArguments<Verb: FaultVerb>: ParsableArguments {
    @Argument(parsing: .allUnrecognized, help: Verb.kind.argumentHelp)
    var positional: [String] = []

    @Option(name: Verb.name(0), help: Verb.help(0), completion: Verb.completion(0)) var firstValue:
        String?
    @Option(name: Verb.name(1), help: Verb.help(1), completion: Verb.completion(1)) var secondValue:
        String?
    @Flag(name: Verb.name(2), help: Verb.help(2)) var firstFlag = false
    @Flag(name: Verb.name(3), help: Verb.help(3)) var secondFlag = false

    func fault() throws -> Fault {
        let values: [[String]?] = [
            self.firstValue.map { [$0] }, self.secondValue.map { [$0] }, self.firstFlag ? [] : nil,
            self.secondFlag ? [] : nil,
        ]
        var words = [Verb.kind.rawValue] + self.positional
        for case (let slot, let value?) in values.enumerated() {
            words += ["--\(Verb.longName(slot))"] + value
        }
        return try Fault(words: words)
    }

    func validate() throws {
        let own = Verb.kind.options.map { "--\($0.name)" }
        let stray = self.positional.filter {
            $0.hasPrefix("--") || $0.first == "-" && $0.dropFirst().first?.isLetter == true
        }
        guard
            let name = stray.map({ String($0.prefix { $0 != "=" }) }).first(where: {
                !own.contains($0)
            })
        else { return }
        let common =
            ["--seed", "--yes", "--cluster", "--output"]
            + (FaultKind.operations.contains(Verb.kind) ? [] : ["--for"])
        throw ValidationError(
            UsageText.unknownOption(name, guess: Suggestion.nearest(to: name, in: own + common))
        )
    }
}

extension FaultVerb {
    /// Slots 0 and 1 take a value, and 2 and 3 are flags.
    private static func option(_ slot: Int) -> FaultOption? {
        self.kind.options.filter { ($0.value != nil) == (slot < 2) }.dropFirst(slot % 2).first
    }

    fileprivate static func longName(_ slot: Int) -> String {
        self.option(slot)?.name ?? "unused-\(slot)"
    }

    fileprivate static func name(_ slot: Int) -> NameSpecification {
        guard let letter = self.option(slot)?.letter else {
            return .customLong(self.longName(slot))
        }
        return [.customShort(letter), .customLong(self.longName(slot))]
    }

    fileprivate static func help(_ slot: Int) -> ArgumentHelp {
        self.option(slot).map { ArgumentHelp($0.help, valueName: $0.value) } ?? .private
    }

    fileprivate static func completion(_ slot: Int) -> CompletionKind? {
        self.option(slot)?.value == "path" ? .file() : nil
    }
}
