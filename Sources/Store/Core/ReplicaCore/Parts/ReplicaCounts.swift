/// Counters for metrics since the core started; they never affect its behaviour.
public struct ReplicaCounts: Sendable {
    /// ReadIndex requests sent while an earlier one was unanswered, and rounds that a leader change
    /// aborted.
    public internal(set) var slowReadRounds = 0
    public internal(set) var failedReadRounds = 0
    /// How often this member, as a leader with peers, went over two heartbeat intervals without a
    /// tick.
    public internal(set) var lateHeartbeats = 0
    /// Counted only while this member is the leader.
    public internal(set) var leasesRenewed = 0
    public internal(set) var leasesExpired = 0
}
