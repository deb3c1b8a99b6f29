/// Counters since the keyspace was opened; they never affect the result of a request.
public struct KeyspaceCounts: Sendable {
    /// Ranges answered, those within transactions included.
    public internal(set) var ranges = 0
    /// The keys that ranges and compares have scanned in one step, and the bytes of the values that reads compared.
    public internal(set) var scannedKeys = 0
    public internal(set) var comparedBytes = 0
    public internal(set) var puts = 0
    /// The bytes of the keys and values that were put.
    public internal(set) var putBytes = 0
    /// The approximate memory that the written revisions and tombstones take until they are committed.
    public internal(set) var writtenBytes = 0
    /// One for each DeleteRange, plus one for each key deleted by a lease revocation.
    public internal(set) var deletions = 0
    /// Transactions of more than one operation: etcd counts no others.
    public internal(set) var transactions = 0
    public internal(set) var compactedRows = 0
    /// The rows that compactions have examined.
    public internal(set) var examinedRows = 0
    /// An upper estimate of the surviving bytes that a backend has to rewrite for the compacted rows.
    public internal(set) var rewrittenBytes = 0
    public internal(set) var leasesGranted = 0
    public internal(set) var leasesRevoked = 0
    /// Watch events sent, counted once per watcher.
    public internal(set) var events = 0

    /// The memory of an uncommitted row besides its key and value.
    static let rowOverhead = 16

    var operations: Int { self.ranges &+ self.puts &+ self.deletions }
}
