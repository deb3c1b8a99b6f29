/// What really happened in a simulated run, read from the members and the network whenever they change.
///
/// It shares no code with the lab's measurements, which are tested against it. Times are nanoseconds.
package struct Truth: Sendable {
    package struct Leader: Hashable, Sendable {
        package var member: String
        package var term: Int64
    }

    /// The state of a member as it affects a new request.
    package enum Service: Sendable {
        /// No fault stands between its clients and a commit.
        case serving
        /// Its process is down, and its clients can tell.
        case refusing
        /// It is frozen, cut off from its clients, or without a way to a leader that reaches a majority.
        case blocked
        /// A request may succeed or fail, as on a slow link.
        case degraded
    }

    package struct State: Hashable, Sendable {
        /// The member that runs as leader, reaches a majority and is followed by it.
        package var leader: Leader?
        /// Whether the definition allows both answers: the leader's disk hangs or is full, or its majority
        /// needs a member that has restarted and not yet heard from it.
        package var isLeaderInDoubt = false
        /// Whether some voter reaches a majority of voters that run and have working disks.
        package var hasQuorum = false
        /// Whether clients reach the leader, and no fault stands between it and a majority.
        package var canCommit = false
        /// Whether every member follows the leader, and no fault affects a process, disk or link.
        package var isHealthy = false
        /// Whether any process is down, frozen or about to exit.
        package var hasStoppedMember = false
        /// By the member's name.
        package var services: [String: Service] = [:]
    }

    /// A request of the workload or of the canary that has ended.
    package struct Request: Sendable {
        package enum Result: Sendable { case changedStore, changedNothing, failed }

        /// The member that its client keeps to.
        package var member: String
        package var isCanary: Bool
        package var onlyReads: Bool
        package var time: Range<Int64>
        package var result: Result
    }

    /// A request that was acknowledged or failed.
    ///
    /// A write that was answered but changed nothing is neither.
    package struct Attempt: Sendable {
        /// From when it left its client to when the client knew its end.
        package var time: Range<Int64>
        package var isAcknowledged: Bool
    }

    /// Every change of state, ascending.
    package private(set) var changes: [(time: Int64, state: State)] = [(0, State())]
    /// When the highest revision of any member rose, ascending.
    package private(set) var commits: [Int64] = []
    /// For each member, the rises of its revision, ascending.
    package private(set) var applies: [String: [(time: Int64, revision: Int64)]] = [:]
    /// The winners of all elections, also those that were cut off before their last vote arrived.
    package var winners: Set<Leader> = []
    /// The times at which a leader was asked to transfer its leadership.
    package var transfers: [Int64] = []
    package var unplannedExits: [(member: String, time: Int64)] = []
    /// In order of their ends, and without the final reads.
    package private(set) var requests: [Request] = []
    package private(set) var writes: [Attempt] = []
    package private(set) var reads: [Attempt] = []
    private var revision: Int64 = 1

    mutating func record(_ request: Request) {
        self.requests.append(request)
        let attempt = Attempt(time: request.time, isAcknowledged: request.result != .failed)
        if request.onlyReads {
            self.reads.append(attempt)
        } else if request.result != .changedNothing {
            self.writes.append(attempt)
        }
    }

    mutating func record(revision: Int64, of member: String, at time: Int64) {
        let highest = self.applies[member]?.last?.revision ?? 1
        if revision > highest { self.applies[member, default: []].append((time, revision)) }
        guard revision > self.revision else { return }
        self.revision = revision
        self.commits.append(time)
    }

    mutating func record(_ state: State, at time: Int64) {
        guard state != self.changes.last?.state else { return }
        if self.changes.last?.time == time { self.changes.removeLast() }
        self.changes.append((time, state))
    }

    /// The periods within a window in which a condition held, ascending.
    package func periods(in window: Range<Int64>, where holds: (State) -> Bool) -> [Range<Int64>] {
        var periods: [Range<Int64>] = []
        for (index, change) in self.changes.enumerated() where holds(change.state) {
            let end = index + 1 < self.changes.count ? self.changes[index + 1].time : .max
            let continues = periods.last?.upperBound == change.time
            periods.append((continues ? periods.removeLast().lowerBound : change.time)..<end)
        }
        return periods.map { $0.clamped(to: window) }.filter { !$0.isEmpty }
    }
}
