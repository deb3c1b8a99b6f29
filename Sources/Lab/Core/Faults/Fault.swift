/// A fault or a cluster operation.
///
/// One vocabulary serves the command line, experiment files, records and the simulator. Each class has a
/// folder with its kinds, their syntax and a `FaultClass`.
public struct Fault: Hashable, Sendable {
    /// The class of a fault, with its arguments.
    public enum Meaning: Hashable, Sendable {
        case processes(ProcessEffect, [Target])
        case links(LinkEffect, Topology)
        /// A forced operation proceeds although it loses the quorum.
        case operation(ClusterOperation, isForced: Bool)
    }

    public let kind: FaultKind
    public var meaning: Meaning
    /// Whether it lasts until its members can catch up only by snapshot.
    public internal(set) var endsAtSnapshot = false

    init(_ kind: FaultKind, _ meaning: Meaning) {
        self.kind = kind
        self.meaning = meaning
    }

    /// The registry of classes.
    var rules: any FaultClass {
        switch self.meaning {
        case .processes(let effect, let targets): ProcessFault(effect: effect, targets: targets)
        case .links(let effect, let topology): LinkFault(effect: effect, topology: topology)
        case .operation(let operation, let isForced):
            OperationFault(operation: operation, isForced: isForced)
        }
    }
}

extension Fault {
    /// Its targets, in the order written.
    public var targets: [Target] { self.rules.targets }

    /// The existing members that it refers to by name.
    public var namedMembers: [String] { self.rules.namedMembers }

    /// Whether its targets can be resolved only while there is a leader.
    public var needsLeader: Bool { self.targets.needLeader }

    /// Whether it is over as soon as it has taken effect, so that there is nothing to heal.
    public var isInstant: Bool { self.rules.isInstant }

    /// Whether an affected member has no process until the fault is over.
    public var keepsDown: Bool { self.rules.keepsDown }

    /// Whether it lasts until it has a result, however long that takes, and so accepts no duration.
    public var runsToCompletion: Bool { self.operation != nil || self.endsAtSnapshot }

    public var operation: ClusterOperation? {
        guard case .operation(let operation, _) = self.meaning else { return nil }
        return operation
    }
}
