import ArgumentParser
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
}
