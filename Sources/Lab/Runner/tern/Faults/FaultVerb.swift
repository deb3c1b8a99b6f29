import ArgumentParser
import Basics
import Faults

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

    /// The commands for this kind and those after it: the faults, or the cluster operations.
    static func commands(ofOperations: Bool) -> [any ParsableCommand.Type] {
        guard self.place < FaultKind.allCases.count else { return [] }
        let rest = VerbAfter<Self>.commands(ofOperations: ofOperations)
        guard FaultKind.operations.contains(self.kind) == ofOperations else { return rest }
        return [ofOperations ? OperationCommand<Self>.self : FaultCommand<Self>.self] + rest
    }

    /// Refuses an option that is neither in the kind's usage nor one of the command's.
    static func checkOptions(in words: [String], besides others: [String] = []) throws {
        let own = self.kind.usage.split { " []".contains($0) }.map(String.init)
            .filter { $0.hasPrefix("--") }
        for word in words where word.hasPrefix("--") {
            let name = String(word.prefix { $0 != "=" })
            guard !own.contains(name) else { continue }
            let guess = Suggestion.clause(
                for: name,
                in: own + others + ["--seed", "--cluster", "--output"]
            )
            throw ValidationError("Unknown option '\(name)'\(guess)")
        }
    }
}
