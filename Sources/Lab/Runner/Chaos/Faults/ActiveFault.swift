package import Faults

/// A fault that has fired and is not healed yet.
package struct ActiveFault: Sendable {
    package internal(set) var record: FaultRecord
    package internal(set) var action: FaultAction
    let driver: any FaultDriver
    /// The source of its random choices.
    package let seed: UInt64
    /// How long it is meant to last; nil until it is healed by hand.
    let duration: Duration?
    /// Whether a killed member stays down until the heal, regardless of its restart policy.
    let holdsDown: Bool
    package let origin: FaultOrigin
    /// The members whose processes it has stopped or frozen.
    var struck: Set<String> = []
    /// The members that were brought back although it goes on.
    var released: Set<String> = []
    /// Whether it has begun to damage, empty or revert its member's disk.
    var hasChangedDisk = false
    /// Whether it is known whether it took effect; until then it is not undone.
    var isProbed = false
    /// Whether it has been undone, though perhaps not yet verified.
    var isUndone = false
    var expiry: Task<Void, Never>?

    package var id: Int { self.record.id }
    var isOperation: Bool { self.record.fault.operation != nil }

    /// Whether it can cause an election or an outage without stopping a member, even if it then fails.
    var disruptsRunningMembers: Bool {
        self.record.fault.has(.movesLeader) || self.record.fault.has(.defragments)
    }

    /// Whether it keeps a member's process from its work, and brings the member back when it ends.
    ///
    /// A fault that has not struck yet holds no member: it may still fail, and then undoes nothing.
    func holds(_ member: String) -> Bool {
        self.struck.contains(member) && !self.released.contains(member)
    }

    /// Whether it holds a member or is about to.
    ///
    /// An operation claims its members one at a time.
    func targets(_ member: String) -> Bool {
        guard !self.isOperation else { return self.holds(member) }
        return self.action.members.contains(member) && !self.released.contains(member)
    }

    /// How long to wait for silence without outlasting the fault.
    func silence(_ limits: ProbeLimits) -> Duration { min(limits.silence, self.patience) }

    /// How long a probe may look at the fault without outlasting it.
    var patience: Duration {
        guard let duration = self.duration else { return .seconds(4) }
        return min(.seconds(4), max(.milliseconds(20), duration / 2))
    }

    /// `fault 3 (kill n2)`, for details of other faults' probes.
    package var title: String { "fault \(self.id) (\(self.record.fault))" }
}

/// A step in the life of a fault, for whoever records the run.
package struct FaultEvent: Hashable, Sendable {
    package var phase: FaultPhase
    /// The fault as it is known at this step.
    package var record: FaultRecord
}
