/// How a member divides its file descriptors, so that no kind of connection takes those of another kind,
/// or those of the WAL and the database.
struct DescriptorBudget {
    /// Connections to the client URLs, to the metrics URLs and to the peer URLs.
    let clients: Int
    let probes: Int
    let peers: Int
    /// Requests that are passed on to one leader, or batches of renewals, each with a connection.
    let forwards: Int

    /// What etcd keeps back from its clients.
    private static let reservedMin = 150

    /// Divides a limit; what is left is for files and for the streams that this member opens to its peers.
    init(limit: UInt64, clientThreads: Int) {
        let limit = Int(clamping: limit) - clientThreads * ClientThreads.descriptorsEach
        let reserved = min(max(Self.reservedMin, limit / 8), limit / 4 * 3)
        self.clients = max(1, limit - reserved)
        self.probes = max(1, reserved / 16)
        self.peers = max(1, reserved / 3)
        self.forwards = max(1, reserved / 16)
    }
}
