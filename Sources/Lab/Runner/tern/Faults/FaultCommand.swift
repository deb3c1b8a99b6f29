import ArgumentParser
import Basics
import Faults
import Lab

/// The command that does one kind of fault: the same words as in an experiment file, and its options.
struct FaultCommand<Verb: FaultVerb>: AsyncParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: Verb.kind.rawValue,
            abstract: Verb.kind.summary,
            usage: "tern \(Verb.kind.usage) [--for <time>] [<options>]",
            discussion: Verb.kind.details,
            example: "tern \(Verb.kind.example)"
        )
    }

    @Argument(
        parsing: .allUnrecognized,
        help: ArgumentHelp(
            """
            Member names, or roles of running members: @leader, @followers, @any, @majority, @all. \
            One end of a link can also be @clients, or a single client of a run, such as c3.
            """,
            valueName: "targets"
        )
    )
    var words: [String] = []

    @OptionGroup var options: FaultOptions

    func validate() throws {
        let own = Verb.kind.usage.split { " []".contains($0) }.map(String.init)
            .filter { $0.hasPrefix("--") }
        for word in self.words where word.hasPrefix("--") {
            let name = String(word.prefix { $0 != "=" })
            guard !own.contains(name) else { continue }
            let known = own + ["--for", "--seed", "--cluster", "--output"]
            let guess = Suggestion.clause(for: name, in: known)
            throw ValidationError("Unknown option '\(name)'\(guess)")
        }
    }

    func run() async throws {
        try await self.options.inject(Fault(words: [Verb.kind.rawValue] + self.words))
    }
}

/// A kind of fault as a type, which is how the command line tells its commands apart: the first kind
/// has one, and each other kind the one after that.
protocol FaultVerb: Sendable {
    static var place: Int { get }
}

enum FirstVerb: FaultVerb {
    static let place = 0
}

enum VerbAfter<Verb: FaultVerb>: FaultVerb {
    static var place: Int { Verb.place + 1 }
}

extension FaultVerb {
    static var kind: FaultKind { FaultKind.allCases[self.place] }

    /// The commands that do faults of this kind and of those after it.
    static var commands: [any ParsableCommand.Type] {
        guard self.place < FaultKind.allCases.count else { return [] }
        return [FaultCommand<Self>.self] + VerbAfter<Self>.commands
    }
}
