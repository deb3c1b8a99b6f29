/// One look at whether a fault does what it claims.
public struct ProbeResult: Codable, Hashable, Sendable {
    public enum Phase: String, Codable, Hashable, Sendable, CaseIterable {
        /// Before it was done: the thing to be broken works.
        case before
        /// While it lasts: it has its effect.
        case during
        /// After it was healed: the thing works again.
        case after
    }

    /// A result that verdicts depend on, besides `passed`.
    public enum Mark: String, Codable, Hashable, Sendable {
        /// The member runs on a file that `corrupt` damaged.
        case keepsDamage
        /// No thread was held at the fault's crash point.
        case missedPoint
        /// The fault may have begun only after the activity that its step waited for.
        case missedCondition
        /// The probe could not observe its subject, for example because of another fault.
        case prevented
        /// The Go runtime could not preempt the held thread, and may have stopped the others for it.
        case notPreemptible
        /// The step had nothing to do on this member, for example because it led already.
        case skipped
        /// A full or failing disk failed no call of this member, or a step that was to damage its files did not.
        case spared
        /// A jump of the clock did not reach a process or a wait of the member.
        case partialJump
        /// The member used its files in a way that a disk fault does not affect, although a real one would.
        case unaffectedIO
        /// A disk fault reported an error to the member in another way than the kernel does.
        case unusualError
        /// A disk fault affected no call, and the member's directories hold no file.
        case noFiles
    }

    public var phase: Phase
    /// What was looked at, such as `link n1>n2` or `process n1`.
    public var name: String
    /// Whether it was as it should be in that phase.
    public var passed: Bool
    public var detail: String
    public var mark: Mark?
    /// When the lab deleted data of this member to get it running again, which no step had asked for.
    public var discardedAt: Int64?

    /// The name of the failed probe of a fault that could not be undone.
    public static let undoName = "undoing"
    /// The name of the probe of a step that failed or was interrupted before it could be probed.
    package static let resultName = "result"

    /// Whether it observed what it is about; one that did not is neither good nor bad news.
    public var couldObserve: Bool {
        ![.prevented, .missedPoint, .missedCondition, .skipped].contains(self.mark)
    }

    public init(phase: Phase, name: String, passed: Bool, detail: String = "", mark: Mark? = nil) {
        self.phase = phase
        self.name = name
        self.passed = passed
        self.detail = detail
        self.mark = mark
    }

    /// A probe that could not observe its subject; `seen` is what it could tell nevertheless.
    public init(phase: Phase, name: String, preventedBy reason: String, seen: String? = nil) {
        let detail = (seen.map { "\($0); " } ?? "") + "not probed: \(reason)"
        self.init(phase: phase, name: name, passed: true, detail: detail, mark: .prevented)
    }

    /// The result for a member whose disk a fault has not affected.
    package static func spared(_ member: String, _ detail: String) -> Self {
        Self(phase: .after, name: "disk \(member)", passed: true, detail: detail, mark: .spared)
    }
}

/// One fault as it was really done: whom it hit, when, and whether it took effect and healed.
///
/// Times are nanoseconds on the recorder's monotonic clock. *Requested* is when somebody asked for
/// the change, *effective* when the change was known to be in force.
public struct FaultRecord: Codable, Hashable, Sendable {
    public enum Outcome: String, Codable, Hashable, Sendable, CaseIterable {
        /// No probe has failed so far; `tookEffect` tells whether one saw the fault at work.
        case effective
        /// A probe before or during it failed: the run says nothing about this fault.
        case ineffective
        /// A probe after its end failed: what followed was not the healthy cluster it seemed.
        case notHealed
    }

    /// Its number within the cluster's life, from 1.
    public var id: Int
    /// What was asked for, with targets by role as they were written.
    public var fault: Fault
    /// Whom it hit: members' names, or `n1>n2` for each ordered pair of a link fault.
    public var resolved: [String]
    public var requestedStart: Int64
    /// When its end was asked for; nil while it lasts.
    public var requestedEnd: Int64?
    /// When it was in force; nil if it never was.
    public var effectiveStart: Int64?
    /// When it was undone; nil while it lasts.
    public var effectiveEnd: Int64?
    /// For `old-disk`, when the lab began to put the copy in place; older histories lack it.
    public var revertedAt: Int64?
    /// The looks taken, in order of time.
    public var probes: [ProbeResult]
    public var outcome: Outcome
    /// The seed of its random choices; nil in a record from a history.
    public var seed: UInt64?
    /// True if its step is optional; otherwise nil.
    public var isOptional: Bool?

    public init(
        id: Int,
        fault: Fault,
        resolved: [String] = [],
        requestedStart: Int64,
        requestedEnd: Int64? = nil,
        effectiveStart: Int64? = nil,
        effectiveEnd: Int64? = nil,
        probes: [ProbeResult] = [],
        outcome: Outcome = .effective
    ) {
        self.id = id
        self.fault = fault
        self.resolved = resolved
        self.requestedStart = requestedStart
        self.requestedEnd = requestedEnd
        self.effectiveStart = effectiveStart
        self.effectiveEnd = effectiveEnd
        self.probes = probes
        self.outcome = outcome
    }

    /// Whether the lab failed to undo it.
    public var isStuck: Bool { self.probes.contains { $0.name == ProbeResult.undoName } }

    /// The outcome that the probes speak for.
    ///
    /// A fault that never took effect is reported as that, even if its heal failed too.
    public static func outcome(of probes: [ProbeResult]) -> Outcome {
        let failed = probes.filter { !$0.passed }
        if failed.contains(where: { $0.phase != .after }) { return .ineffective }
        return failed.isEmpty ? .effective : .notHealed
    }
}
