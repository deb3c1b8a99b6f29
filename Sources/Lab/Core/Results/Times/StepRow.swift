package import Histories

/// The times of one step, from its start to its recovery.
package struct StepRow: Sendable {
    /// What became of the first service's leader.
    package enum Leadership: Sendable, Hashable {
        case lost(ElectionTime)
        /// The step hit this leader, and caused no election.
        case kept(member: String)
        /// It hit the leader, whose election counts in another row.
        case inAnotherRow
        case unaffected
        /// It hit only the leader of another service.
        case otherService
        /// There was no leader when it began.
        case noneBefore
        /// A restore replaced all members.
        case newCluster
        /// The store does not report its leader.
        case notReported
    }

    /// The outages of writes, or those of linearizable reads.
    package struct Outages: Sendable {
        /// The longest of this row, or else the gap of its election; empty without either, and nil without load.
        package var own: OutageTime?
        /// The longest of another row that overlaps the step, without the time before it.
        package var overlapping: OutageTime?
        /// For a restore, the whole gap; `own` is then the part after its end.
        package var downtime: OutageTime?
        /// A gap that is longer than `shown`: one of another row, or one with less time that counts.
        package var longer: OutageTime?
        /// The number of outages that count in this row.
        package var count = 0
        /// Whether an outage of any row overlaps the step.
        package var overlapsAny = false

        package init() {}

        /// A step without an outage of its own has the part of another that overlaps it.
        package var shown: OutageTime? {
            self.own?.isEmpty == false ? self.own : self.overlapping ?? self.own
        }
    }

    package struct Recovery: Sendable {
        package let bounds: Bounds
        /// False if it began with the final heal, so that no limit applies.
        package let isInLoad: Bool
        /// From the step's end to the last return; nil if that was not seen, or is not the step's alone.
        package let time: Range<Int64>?

        package init(bounds: Bounds, isInLoad: Bool, time: Range<Int64>?) {
            self.bounds = bounds
            self.isInLoad = isInLoad
            self.time = time
        }
    }

    /// Its position in `RunTimes.steps`.
    package let position: Int
    /// The ID of its fault.
    package let id: Int
    /// With its targets and, unless it took effect and was healed, its outcome.
    package let title: String
    package var isOperation = false
    package var isRestore = false
    /// Whether it hit the user's program instead of the cluster.
    package var isOnProgram = false
    package var leadership = Leadership.unaffected
    /// The longest loss of the leader in each further service that had one.
    package var furtherElections: [ElectionTime] = []
    /// The times from the loss of the leader to the next acknowledged write and read.
    package var firstWrite: Bounds?
    package var firstRead: Bounds?
    package var writes = Outages()
    package var reads = Outages()
    /// Whether a restore overlaps the step or its outages.
    package var areOutagesCutShort = false
    /// False for a fault that did not take effect and disrupted nothing.
    package var needsRecovery = true
    package var recovery: Recovery?
    /// Whether it restarted or disabled a member, which then has to catch up.
    package var needsCatchUp = false
    package var catchUp: Bounds?

    package init(position: Int, id: Int, title: String) {
        self.position = position
        self.id = id
        self.title = title
    }

    package subscript(kind: OperationClass) -> Outages { kind == .write ? self.writes : self.reads }

    package var election: ElectionTime? {
        if case .lost(let election) = self.leadership { election } else { nil }
    }
}
