/// The data on which a cluster's log begins.
///
/// A restore writes the same IDs and first entries as a bootstrap, so Raft cannot tell the two apart.
public enum LogOrigin: String, Sendable {
    case empty
    case restored
}

extension ReplicaCore {
    /// Nil unless the log reaches back to the first entries; a new member is sent a snapshot otherwise.
    public var logOrigin: LogOrigin? {
        self.logTerm(at: max(1, self.firstIndex - 1)) == NewCluster.term ? self.originAtStart : nil
    }
}
