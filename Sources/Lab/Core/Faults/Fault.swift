/// A fault or a cluster operation.
///
/// One vocabulary serves the command line, experiment files, records and the simulator. Each class has a
/// folder with its kinds, their syntax and a `FaultClass`.
public struct Fault: Sendable {
    public let kind: FaultKind
    /// Its class, with its arguments.
    ///
    /// Each class adds a typed accessor, such as `process`.
    var rules: any FaultClass
    /// Whether it lasts until its members can catch up only by snapshot.
    public internal(set) var endsAtSnapshot = false

    init(_ kind: FaultKind, _ rules: some FaultClass) {
        self.kind = kind
        self.rules = rules
    }
}

extension Fault: Hashable {
    public static func == (left: Fault, right: Fault) -> Bool {
        left.kind == right.kind && left.endsAtSnapshot == right.endsAtSnapshot
            && AnyHashable(left.rules) == AnyHashable(right.rules)
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(self.kind)
        hasher.combine(self.rules)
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

    /// The signal with which it ends members' processes; nil if it sends none.
    public var signal: Int32? {
        if case .signal(let number) = self.process?.effect { return number }
        return self.has(.cutsPower) ? 9 : nil
    }

    /// Whether it lasts until it has a result, however long that takes, and so accepts no duration.
    public var runsToCompletion: Bool { self.operation != nil || self.endsAtSnapshot }
}

extension Fault {
    /// The same fault on other targets; a kind that takes one target keeps the first.
    package func aimed(at targets: [Target]) -> Fault {
        var fault = self
        if !self.targets.isEmpty { fault.rules.targets = targets }
        return fault
    }
}
