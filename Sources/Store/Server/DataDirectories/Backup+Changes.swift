import Basics
package import EtcdAPI
import MVCC

extension Backup {
    /// The store's revision, even if a compaction has removed its row, and that of its last compaction.
    ///
    /// An empty store is at revision 1.
    package func revisions() throws -> (current: Int64, compacted: Int64) {
        var store = self.rows
        let current = RevisionBump.latest(in: &store)
        let compacted = RevisionBump.compacted(in: &store)
        try self.rows.confirm()
        return (max(1, current), compacted)
    }

    /// Visits the writes and deletions that no compaction has removed, in order, up to a revision.
    package func forEachChange(
        through limit: Int64,
        _ visit: (KeyValue, _ isDeletion: Bool) -> Void
    ) throws {
        try self.rows.walk(Bucket.key.bytes) { key, value in
            // The row of a revision bump is empty.
            guard let (revision, isDeletion) = RevisionKey.parse(key), revision.main <= limit,
                !value.isEmpty
            else { return }
            visit(try KeyValue(decoding: value), isDeletion)
        }
    }
}
