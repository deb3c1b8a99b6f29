import MVCC
import Synchronization

/// A read transaction that the owner begins, and from which another thread fetches the rows of one chunk.
///
/// It lasts until the chunk reaches its connection, and never waits for a client.
final class RevisionView: CommittedRevisions {
    /// A quarter of LMDB's reader slots.
    private static let countMax = 128

    let end: Int64
    private let environment: LMDBEnvironment
    private let view: SnapshotView

    /// Nil while too many are open, or while the map waits to grow: overlapping views would never let it.
    init?(_ environment: LMDBEnvironment, end: Int64) {
        guard environment.views.withLock({ $0.count }) < Self.countMax,
            !environment.waitsToGrow.load(ordering: .relaxed),
            let view = try? SnapshotView(environment)
        else { return nil }
        self.environment = environment
        self.view = view
        self.end = end
    }

    deinit { self.view.end() }

    func copy(_ rows: [DeferredRow], into response: UnsafeMutableRawBufferPointer) {
        let result = self.view.use { Self.copy(rows, from: $0, into: response) }
        guard let missing = result else { return self.copyAfterReopening(rows, into: response) }
        if let missing { LMDBBackend.stop(missing: missing.main) }
    }

    /// A full disk has taken the view away.
    ///
    /// Rows never change, so the last commit serves unless it deleted them.
    private func copyAfterReopening(
        _ rows: [DeferredRow],
        into response: UnsafeMutableRawBufferPointer
    ) {
        guard let transaction = try? ReadTransaction(self.environment),
            Self.copy(rows, from: transaction, into: response) == nil
        else {
            stopMember("the disk became full during a long read; free some space and start again")
        }
    }

    /// Returns the first revision that is missing, if any.
    private static func copy(
        _ rows: [DeferredRow],
        from transaction: ReadTransaction,
        into response: UnsafeMutableRawBufferPointer
    ) -> Revision? {
        transaction.withCursor { cursor in
            var finder = RowFinder(cursor, .key, in: transaction.environment)
            var key: [UInt8] = []
            for row in rows {
                RevisionKey.write(row.revision, isDeletion: false, to: &key)
                let place = UnsafeMutableRawBufferPointer(
                    rebasing: response[row.offset..<row.offset + row.count]
                )
                guard finder.copyRevision(key.span, into: place) else { return row.revision }
            }
            return nil
        }
    }
}
