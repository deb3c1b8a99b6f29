/// How a member's log and its cluster's can contradict each other.
///
/// No crash brings that about: a log that was lost in part or put back to an older copy does, here or
/// elsewhere. Whoever finds it must take no further part, for what it says of its log is untrue.
public enum Divergence: Hashable, Sendable {
    /// The leader knows that this member had acknowledged this entry, and the log does not have it.
    case lacksAcknowledged(UInt64)
    /// This entry is committed here, and the leader has another one in its place, or none.
    case contradictsCommitted(UInt64)
}
