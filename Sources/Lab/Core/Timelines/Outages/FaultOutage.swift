import Faults
package import Histories

/// A row of the outage table: the part of the timelines from a step's start to its recovery.
package struct FaultOutage: Sendable, Hashable {
    package enum Leadership: Sendable, Hashable {
        /// The fault did not affect the leader, or it is a restore, which replaces the whole cluster.
        case notHit
        /// It hit the leader, and caused no election.
        case kept(member: String)
        /// A leader with a higher term was seen; it may be the same member.
        case changed(member: String, term: Int64)
        /// No new leader was seen before the next step began, or the run ended.
        case lost
    }

    package struct ErrorCount: Sendable, Hashable {
        package var error: String
        /// Whether the outcome was `fail` or `info`.
        package var outcome: Outcome
        package var count: Int

        package init(error: String, outcome: Outcome, count: Int) {
            self.error = error
            self.outcome = outcome
            self.count = count
        }
    }

    /// The fault's position in `RunAnalysis.faults`.
    package var fault: Int
    /// The time in which it was active: `FaultRecord.window`, or the effect of a failed operation.
    package var window: Range<Int64>
    /// The time of `failedRequests`: from the request of the fault until the service is back, or the next fault.
    package var disruption: Range<Int64>
    /// Who led when it began, and what became of it.
    package var leadership: Leadership
    /// Whether the leader was among its targets; a fault on a follower can cause an election too.
    package var hasHitLeader = false
    /// The election of another row that replaced the leader which this one hit.
    package var sharedElection: Election?
    /// Its longest election, or else the longest time without a leader after which the same one returned.
    package var vacancy: Election?
    /// The longest write outage of this row, or else the gap of its election; empty without either, and nil without load.
    package var writeOutage: Outage?
    /// The same for linearizable reads.
    package var readOutage: Outage?
    /// The longest write outage of another row that overlaps it, without the time before it.
    package var overlappingWriteOutage: Outage?
    /// The same for linearizable reads.
    package var overlappingReadOutage: Outage?
    /// For a restore, the longest time without an acknowledged write that overlaps it.
    ///
    /// It counts against no limit. The `writeOutage` of a restore is that after its completion.
    package var writeDowntime: Outage?
    /// The same for linearizable reads.
    package var readDowntime: Outage?
    /// Whether a restore overlaps the fault or its outages, so that those are only lower bounds.
    ///
    /// In the row of a restore, only a later restore counts.
    package var areOutagesCutShort = false
    /// Nil if the step needs none, or nothing was sent after its end.
    package var recovery: Recovery?
    /// False for a fault that did not take effect and disrupted nothing, which has no `recovery`.
    package var needsRecovery = true
    /// The time from the fault's end until the last member that it affected had caught up.
    ///
    /// For a restart or a cluster operation it is the longest time from the start of a member's
    /// process. Nil when a member was not seen to catch up before another fault disabled it.
    package var catchUp: Int64?
    /// Whether it restarted or disabled a member, which then has to catch up.
    package var needsCatchUp: Bool
    /// The number of terms that began in its elections.
    package var termsBurnt: Int64?
    /// The errors of operations called from one client timeout before the window
    /// to its end, most frequent first.
    package var errors: [ErrorCount]
    /// The requests that were sent during `disruption`.
    package var failedRequests: FailedRequests
    /// Those sent more than 5 s after it took effect; nil if it ended earlier.
    package var lateFailedRequests: FailedRequests?
    /// The positions of the other steps that were active during `disruption`.
    package var otherFaults: [Int]

    /// Whether another step may have failed some of its requests.
    package var sharesFailures: Bool { !self.otherFaults.isEmpty }

    /// Whether a restore overlaps the election, so that only a part of its time counts.
    package var isElectionCutShort: Bool { self.vacancy?.isCutShort ?? false }
}
