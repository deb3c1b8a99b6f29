/// Decides from polled statuses when a member that was down or behind has caught up.
///
/// Members are polled at different times, so a member is compared with the leader's latest known commit
/// index, which is at most one poll old.
public struct CatchUpTracker: Sendable {
    /// How long a member may lack a committed entry before it counts as behind, in nanoseconds.
    public static let lagMax: Int64 = 250_000_000

    private var behind: Set<String> = []
    /// The leader's commit indexes, oldest first; only the first may be older than `lagMax`.
    private var commits: [(time: Int64, index: UInt64)] = []

    public init() {}

    /// Notes the commit index that the leader reported.
    public mutating func leaderCommitted(_ index: UInt64, at time: Int64) {
        self.commits.append((time, index))
        while self.commits.count > 1, time - self.commits[1].time >= Self.lagMax {
            self.commits.removeFirst()
        }
    }

    /// Notes that a member is unreachable or does not follow the leader.
    public mutating func lost(_ member: String) {
        self.behind.insert(member)
    }

    /// Notes the applied index of the leader or a follower; returns true when it has just caught up.
    public mutating func applied(_ index: UInt64, by member: String, at time: Int64) -> Bool {
        guard let oldest = self.commits.first, let latest = self.commits.last else { return false }
        if index >= latest.index { return self.behind.remove(member) != nil }
        if index < oldest.index, time - oldest.time >= Self.lagMax { self.behind.insert(member) }
        return false
    }
}
