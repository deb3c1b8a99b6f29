/// The shipped crash points, by the part of the store that reaches them.
public enum CrashPointGroup: String, CaseIterable, Sendable {
    case wal, apply, backend, compaction, defrag, snapshot, watch, read, lease

    /// The points of this group, with the function names of etcd 3.5.
    ///
    /// A function that a release lacks is never chosen. Each group that writes files also has a sync, which works on every
    /// store and in every cluster with disk faults.
    public var points: [CrashPoint] {
        switch self {
        case .wal:
            [
                .function("wal.WAL.Save"), .function("wal.WAL.saveEntry"),
                .function("wal.WAL.saveState"), .function("wal.WAL.sync"),
                .function("MemoryStorage.Append"),
                .file(.write, pattern: "*.wal"), .file(.sync, pattern: "*.wal"),
            ]
        case .apply:
            [
                .function("EtcdServer.applyEntryNormal"), .function("authApplierV3.Apply"),
                .function("mvcc.watchableStore.Write"), .function("mvcc.storeTxnWrite.End"),
                .file(.sync, pattern: "*", count: 10),
            ]
        case .backend:
            [
                .function("bbolt.Tx.Commit"), .function("bbolt.Tx.writeMeta"),
                .function("backend.backend.begin"), .function("backend.txWriteBuffer.writeback"),
                .file(.write, pattern: "db"), .file(.write, pattern: "db", count: 2),
                .file(.sync, pattern: "db"),
            ]
        case .compaction:
            [
                .function("mvcc.store.updateCompactRev"), .function("mvcc.treeIndex.Compact"),
                .function("mvcc.store.scheduleCompaction"),
                .function("backend.batchTx.UnsafeDelete", count: 20),
                .function("backend.backend.ForceCommit", count: 2),
                .file(.sync, pattern: "db"),
            ]
        case .defrag:
            [
                .function("backend.defragdb"), .function("bbolt.DB.Close"),
                .file(.sync, pattern: "db.tmp*"), .file(.rename, pattern: "db"),
            ]
        case .watch:
            [
                "mvcc.watchableStore.syncWatchers", "mvcc.watchableStore.moveVictims",
                "mvcc.watchableStore.notify", "mvcc.watchableStore.watch",
                "v3rpc.FiltersFromRequest", "etcdserverpb.watchWatchServer.Send",
            ].map { .function($0) }
        case .read:
            [
                "EtcdServer.sendReadIndex", "EtcdServer.requestCurrentIndex",
                "EtcdServer.doSerialize", "backend.backend.ConcurrentReadTx", "EtcdServer.Process",
            ].map { .function($0) }
        case .lease:
            [
                "lease.lessor.Renew", "lease.lessor.Revoke", "lease.lessor.Attach",
                "lease.lessor.revokeExpiredLeases", "EtcdServer.LeaseRevoke",
            ].map { .function($0) }
        case .snapshot:
            [
                .function("snap.Snapshotter.save"), .function("wal.WAL.SaveSnapshot"),
                .function("wal.WAL.ReleaseLockTo"),
                .file(.write, pattern: "*.snap*"), .file(.sync, pattern: "*.snap*"),
            ]
        }
    }
}
