public import MVCC
import Synchronization

/// The committed rows as they were at one commit, for passes over the whole file.
///
/// Any thread may use it; two at once wait for each other, so what is given to `read` and `scan` must
/// not read the same snapshot. As long as it lives, pages that commits free are not used again and the
/// file grows, and its map cannot: end it as soon as it is done with.
///
/// A full disk may have the database opened again, which takes every snapshot away: its rows end then,
/// and `confirm` tells.
public final class LMDBSnapshot: Sendable {
    private let view: SnapshotView

    init(_ environment: LMDBEnvironment) throws(LMDBError) {
        self.view = try SnapshotView(environment)
    }

    /// Stops the member if a damaged page hides or misplaces rows, which a copy would make permanent.
    ///
    /// `pages` must be of the same commit, so that this snapshot keeps them from being reused.
    func verify(_ pages: Result<DatabasePages, DatabasePages.Fault>) throws(LMDBError) {
        do throws(DatabasePages.Fault) { try pages.get().check() } catch {
            try self.confirm()
            stopMember(error.description)
        }
    }

    deinit { self.view.end() }

    public func end() { self.view.end() }

    /// Throws when rows that were read since the beginning may not have been all.
    public func confirm() throws(LMDBError) {
        guard self.view.isTaken else { return }
        throw LMDBError(
            .noSpace,
            "reading a snapshot of the database",
            "the snapshot was aborted because the disk is full; try again"
        )
    }

    public func read(
        _ bucket: Bucket,
        _ key: Span<UInt8>,
        _ body: (Span<UInt8>) -> Void
    ) -> Bool {
        self.view.use { $0.read(bucket, key, body) } ?? false
    }

    /// Calls `body` with rows in ascending order until it returns false.
    public func scan(
        _ bucket: Bucket,
        from start: Span<UInt8>,
        _ body: (_ key: Span<UInt8>, _ value: Span<UInt8>) -> Bool
    ) {
        _ = self.view.use { transaction in
            transaction.walk(bucket, from: start) { walk in
                while !walk.isAtEnd, !self.view.isTaken, body(walk.key.span, walk.value.span) {
                    walk.advance()
                }
            }
        }
    }

    public func value(_ bucket: Bucket, _ key: [UInt8]) -> [UInt8]? {
        var copy: [UInt8]?
        _ = self.read(bucket, key.span) { value in
            copy = []
            copy?.append(copying: value)
        }
        return copy
    }
}

/// The transaction of a snapshot, which its environment can take away.
final class SnapshotView: Sendable {
    /// The transaction moves between threads, under the lock.
    private struct Open: @unchecked Sendable {
        var transaction: ReadTransaction?
    }

    private let open: Mutex<Open>
    private let taken = Atomic<Bool>(false)

    var isTaken: Bool { self.taken.load(ordering: .relaxed) }

    init(_ environment: LMDBEnvironment) throws(LMDBError) {
        let transaction = try ReadTransaction(environment, staysOpen: true)
        self.open = Mutex(Open(transaction: transaction))
        environment.views.withLock { $0.append(self) }
    }

    /// Ends it from outside, at the next row if one is being read.
    func take() {
        self.taken.store(true, ordering: .relaxed)
        self.end()
    }

    func end() {
        self.open.withLock { open in
            open.transaction?.environment.views.withLock { $0.removeAll { $0 === self } }
            open.transaction = nil
        }
    }

    /// Calls `body` with the transaction; nil when it was taken away.
    func use<Result: Sendable>(_ body: (ReadTransaction) -> Result) -> Result? {
        self.open.withLock { open in
            guard let transaction = Self.transaction(of: open) else {
                precondition(self.isTaken, "a snapshot is read after its end")
                return nil
            }
            return body(transaction)
        }
    }

    private static func transaction(of open: Open) -> ReadTransaction? { open.transaction }
}
