import MVCC
import Raft
import V2

/// The snapshots that a member makes, sends and receives.
struct Snapshots<Store: Backend> {
    /// The last one made or received.
    var index: UInt64
    /// Whether one is to be made though few entries came since.
    var isWanted = false
    /// Whether one is being made, from the wish on.
    var isSaving = false
    /// What was applied since the last one, in bytes of entries.
    var loggedBytes = 0
    /// How many of those bytes had been applied when the log was last compacted ahead of a snapshot.
    var loggedBytesAtCompaction = 0
    /// Up to which entry the log is not to be sent any more, once one stands for that.
    var cut: UInt64 = 0
    /// Raft's messages to followers that need one.
    var targets: [Message] = []
    var retention = LogRetention()

    /// The received one that is being installed, and whether the shell was told.
    var installing: (snapshot: Snapshot, isTold: Bool)?
    /// Its database while the keyspace is rebuilt from it, and whether that is done.
    var restoring: KeyspaceImage<Store>?
    var isRestored = false

    /// The one whose data is being written.
    var making: Making?
    /// The last data, and which generation of the v2 store it is of; that changes rarely unless clients use it.
    var last: (generation: UInt64, data: [UInt8])?

    struct Making {
        var dump: V2Dump
        let generation: UInt64
        let metadata: SnapshotMetadata
        /// Whom it is sent to; nobody, when it is to be saved.
        let targets: [Message]
    }

    init(index: UInt64) {
        self.index = index
    }

    /// Whether the log has grown by as much as one would take, so that a write's share of the cost is the same
    /// however large the v2 store is.
    var isWorthwhile: Bool { self.loggedBytes + (1 << 20) >= self.last?.data.count ?? 0 }
}
