import MVCC
import Raft

/// The snapshots that a member makes, sends and receives.
struct Snapshots<Store: Backend> {
    /// The last one made or received.
    var index: UInt64
    /// Whether one is to be made though few entries came since.
    var isWanted = false
    /// Whether one is being made, from the wish on.
    var isSaving = false
    /// Raft's messages to followers that need one.
    var targets: [Message] = []

    /// The received one that is being installed, and whether the shell was told.
    var installing: (snapshot: Snapshot, isTold: Bool)?
    /// Its database while the keyspace is rebuilt from it, and whether that is done.
    var restoring: KeyspaceImage<Store>?
    var isRestored = false

    /// The members that one was last made of, and the data that it got.
    private var lastDump: (cluster: ClusterModel, text: [UInt8])?

    init(index: UInt64) {
        self.index = index
    }

    /// A snapshot's data; members change rarely, and then the last one's serves again.
    mutating func dump(_ cluster: ClusterModel) -> [UInt8] {
        if let (dumped, text) = self.lastDump, cluster.hasSameDump(as: dumped) { return text }
        let text = cluster.v2Dump()
        self.lastDump = (cluster, text)
        return text
    }
}
