/// What a member's core has done since its start; nothing that it does depends on it.
public struct ReplicaCounts: Sendable {
    /// Rounds of reads that were asked for again, and those that a change of leader ended.
    public internal(set) var slowReadRounds = 0
    public internal(set) var failedReadRounds = 0
    /// How often this member, leading others, stood still for more than two heartbeats.
    public internal(set) var lateHeartbeats = 0
    /// By this member as the leader.
    public internal(set) var leasesRenewed = 0
    public internal(set) var leasesExpired = 0
}
