/// What really happened in a simulated run, read from the members and the network whenever they change.
///
/// It shares no code with the lab's measurements, which are tested against it. Times are nanoseconds.
package struct Truth: Sendable {
    package struct Leader: Hashable, Sendable {
        package var member: String
        package var term: Int64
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
    /// The winners of all elections, also those that were cut off before their last vote arrived.
    package var winners: Set<Leader> = []
    package var unplannedExits: [(member: String, time: Int64)] = []
    /// In order of their ends, and without the final reads.
    package var writes: [Attempt] = []
    package var reads: [Attempt] = []
    private var revision: Int64 = 1

    mutating func record(revision: Int64, at time: Int64) {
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
