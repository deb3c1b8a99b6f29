/// What a keyspace has done since it was opened; nothing that it does depends on it.
public struct KeyspaceCounts: Sendable {
    /// Ranges answered, those within transactions included.
    public internal(set) var ranges = 0
    public internal(set) var puts = 0
    /// The bytes of the keys and values that were put.
    public internal(set) var putBytes = 0
    /// Keys deleted, by requests and with their leases.
    public internal(set) var deletions = 0
    public internal(set) var transactions = 0
    public internal(set) var leasesGranted = 0
    public internal(set) var leasesRevoked = 0
}
