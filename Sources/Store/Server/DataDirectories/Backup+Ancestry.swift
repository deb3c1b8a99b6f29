import Basics
import EtcdAPI
import MVCC
import StoreBasics

extension Backup {
    /// The relation of a backup's history to that of an earlier backup.
    package enum Ancestry: Sendable {
        case continues
        case diverges
        /// The earlier revision is compacted, and none of its keys is left.
        case unknown
    }

    private struct KeyState: Equatable {
        let createRevision: Int64
        let modRevision: Int64
        let valueHash: UInt32
    }

    /// The store's revision, even if a compaction has removed its row.
    ///
    /// An empty store is at 1.
    package func storeRevision() throws -> Int64 {
        var store = self.rows
        let revision = RevisionBump.latest(in: &store)
        try self.rows.confirm()
        return max(1, revision)
    }

    /// Compares the keys of two backups, which tells a wiped cluster even if it has its old ID and revision.
    ///
    /// It holds the live keys of both in memory.
    package func ancestry(from earlier: Backup) throws -> Ancestry {
        let revision = try earlier.storeRevision()
        let before = try earlier.keys(at: revision)
        var store = self.rows
        guard RevisionBump.compacted(in: &store) > revision else {
            return try self.keys(at: revision) == before ? .continues : .diverges
        }
        let survivors = try self.keys(at: .max).filter { $0.value.createRevision <= revision }
        if survivors.isEmpty, !before.isEmpty { return .unknown }
        let areKnown = survivors.allSatisfy { key, state in
            guard state.modRevision > revision else { return before[key] == state }
            return before[key]?.createRevision == state.createRevision
        }
        return areKnown ? .continues : .diverges
    }

    private func keys(at limit: Int64) throws -> [[UInt8]: KeyState] {
        var keys: [[UInt8]: KeyState] = [:]
        try self.rows.walk(Bucket.key.bytes) { key, value in
            // The row of a revision bump is empty.
            guard let (revision, isDeletion) = RevisionKey.parse(key), revision.main <= limit,
                !value.isEmpty
            else { return }
            let pair = try KeyValue(decoding: value)
            let state = KeyState(
                createRevision: pair.createRevision,
                modRevision: pair.modRevision,
                valueHash: CRC32C.update(0, pair.value)
            )
            keys[pair.key] = isDeletion ? nil : state
        }
        return keys
    }
}
