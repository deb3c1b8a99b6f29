package import Histories
package import LabEvents

/// What a run promised, and what a verdict on it has to rest on.
package struct Expectations: Sendable, Hashable {
    /// Whether every answer must fit one order of all operations; covers every read the workload
    /// issued, however it was requested.
    package var linearizable = true
    /// The level that transactions must meet, in place of `linearizable`.
    package var isolation: IsolationLevel?
    /// Whether a read of a set may repeat an element; nil to allow that only without `linearizable`.
    package var allowDuplicates: Bool?
    /// Whether watches must keep their promises: filter, ordered, unique, atomic, reliable,
    /// resumable, bookmarkable and prev_kv.
    package var watch = false
    /// Whether leases must keep theirs: no early expiry, and nothing left after the end.
    package var lease = false
    /// Whether users must be served exactly as far as their roles allow.
    package var users = false
    /// The most acknowledged writes that the final reads may miss; nil for no promise.
    package var lostAcks: Int? = 0
    /// The longest time without a leader while a quorum exists, in nanoseconds;
    /// nil for no promise.
    package var newLeaderWithin: Int64?
    /// The longest time in which writes were tried and none was acknowledged while a quorum exists,
    /// in nanoseconds; nil for no promise.
    package var writeOutage: Int64?
    /// The longest recovery after a step, in nanoseconds; nil for no promise.
    package var recoveryWithin: Int64?
    /// The most elections during the load; nil for no promise.
    package var elections: Int?
    /// The services of a system to which the limits on elections apply; nil for all that have a leader.
    package var services: [String]?
    /// The longest time in which two members claim to lead, in nanoseconds; nil for no promise.
    package var leaderOverlap: Int64?
    package var percentiles: [PercentileLimit] = []
    package var failedRequests: FailureLimit?
    /// The status with which the user's program must exit; nil in a run without one.
    package var exitStatus: Int?
    /// The instances that are declared to run until the lab stops them.
    package var serviceInstances: [String] = []
    /// The longest time without a working holder in the user's program, in nanoseconds; nil for no promise.
    package var takeoverWithin: Int64?
    /// Whether it is a violation if a holder in the user's program acts after a later one.
    package var exclusive = false
    /// The time without a fault in which the user's program must agree with its keys, in nanoseconds; nil for the default.
    package var convergesWithin: Int64?

    /// The texts that no line of a member's log may have, and those that some line must have
    /// after the load began.
    package var forbiddenLogs: [LogText] = []
    package var requiredLogs: [LogText] = []

    /// Whether serializable reads only have to agree with the store as it was at their revision.
    package var serializableReadsMayBeStale = false
    /// Whether `linearizable` and `watch` include the pages, versions and bookmarks of the Kubernetes API.
    package var apiReads = false
    /// By which share members' clocks may have run faster than the clients' one, from 0 to below 1.
    package var clockDriftMax = 0.0
    /// The fewest acknowledged operations that a verdict can rest on.
    package var operationsMin = 1
    /// Whether the members' data must have been compared at the end.
    package var agreement = true
    /// Whether the run must end by proving that writes, watches and leases make progress.
    package var progress = false

    /// Whether the data model's check of the order of operations counts.
    var checksOrder: Bool { self.linearizable || self.isolation != nil }

    /// The longest of the limits on times; nil without any.
    package var timeLimitMax: Int64? {
        ([self.newLeaderWithin, self.writeOutage, self.recoveryWithin].compactMap(\.self)
            + self.percentiles.map(\.limit))
            .max()
    }

    /// Whether it limits a time, the elections or the failed requests.
    package var limitsAvailability: Bool {
        self.timeLimitMax != nil || self.elections != nil || self.failedRequests != nil
    }

    /// What a run promises whose file promises nothing.
    package init() {}

    /// The expectations for a history that declares none: all that it has evidence for.
    package static var undeclared: Expectations {
        var expectations = Expectations()
        expectations.watch = true
        expectations.lease = true
        expectations.users = true
        expectations.lostAcks = nil
        expectations.agreement = false
        return expectations
    }
}

extension Expectations {
    /// The defaults of Jepsen's own checkers for the model of another tool's history.
    package init(forImported history: History) {
        self.init()
        self.agreement = false
        self.allowDuplicates = false
        let model = history.model
        // A collection that only grows can be checked although its reads may be stale.
        self.linearizable = !model.countsLostWrites
        guard model.hasTransactions else { return }
        let hasRealTime = history.imported?.hasRealTime ?? true
        self.isolation = hasRealTime ? .strict : .serializable
        // Without final reads, a missing append may be a stale read.
        self.lostAcks = nil
    }
}
