import MVCC
import Synchronization

/// A read transaction that the owner begins, and from which another thread fetches the rows of one response.
///
/// It lasts only while that response is queued between the threads, and never waits for a client.
final class RevisionView: CommittedRevisions {
    /// A quarter of LMDB's reader slots.
    private static let countMax = 128

    let end: Int64
    /// One thread uses it at a time.
    private nonisolated(unsafe) let transaction: ReadTransaction

    /// Nil while too many are open, or while the map waits to grow: overlapping views would never let it.
    init?(_ environment: LMDBEnvironment, end: Int64) {
        guard environment.revisionViews.load(ordering: .relaxed) < Self.countMax,
            !environment.waitsToGrow.load(ordering: .relaxed),
            let transaction = try? ReadTransaction(environment, staysOpen: true)
        else { return nil }
        environment.revisionViews.add(1, ordering: .relaxed)
        self.transaction = transaction
        self.end = end
    }

    deinit { self.transaction.environment.revisionViews.subtract(1, ordering: .relaxed) }

    func copy(_ rows: [DeferredRow], into response: UnsafeMutableRawBufferPointer) {
        self.transaction.withCursor { cursor in
            var finder = RowFinder(cursor, .key, in: self.transaction.environment)
            var key: [UInt8] = []
            for row in rows {
                RevisionKey.write(row.revision, isDeletion: false, to: &key)
                let place = UnsafeMutableRawBufferPointer(
                    rebasing: response[row.offset..<row.offset + row.count]
                )
                guard finder.copyRevision(key.span, into: place) else {
                    LMDBBackend.stop(missing: row.revision.main)
                }
            }
        }
    }
}
