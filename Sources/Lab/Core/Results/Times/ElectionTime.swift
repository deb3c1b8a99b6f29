package import Histories

/// A time without a leader, which an election usually ends.
package struct ElectionTime: Sendable, Hashable {
    package let period: MeasuredPeriod
    package let oldLeader: String
    /// Nil if no leader was observed until the end of the run.
    package let newLeader: String?
    /// Nil for the first service.
    package var service: String?
    /// The new leader's term, if the members report one.
    package var term: Int64?
    /// The same, or else the number of the leader in the run.
    package var termOrNumber: Int64?
    /// Whether the old leader returned without an election.
    package var isSameTerm = false
    /// Whether the old leader may have led all the time.
    package var isInDoubt = false
    /// Whether a restore overlaps it, so that it has only the part outside the restore.
    package var isCutShort = false
    /// The number of claims between the old leader and the new one.
    package var interimClaims = 0
    /// The longest gaps that overlap it; nil without load.
    package var writeOutage: OutageTime?
    package var readOutage: OutageTime?

    package init(_ period: MeasuredPeriod, oldLeader: String, newLeader: String?) {
        self.period = period
        self.oldLeader = oldLeader
        self.newLeader = newLeader
    }

    package var bounds: Bounds { self.period.bounds }
}

extension Sequence<ElectionTime> {
    /// The one with the most time that may count, as far as it was seen.
    package var longest: ElectionTime? {
        self.max { $0.bounds.most ?? $0.bounds.least < $1.bounds.most ?? $1.bounds.least }
    }
}
