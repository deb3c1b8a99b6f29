import CLMDB
import Glibc
import MVCC

/// A read transaction, begun once and then only renewed for each use.
///
/// Between uses it holds no page back: a renewed one costs a few loads, one that stays open lets
/// the file grow. Not for two threads at once.
final class ReadTransaction {
    let environment: LMDBEnvironment
    private var transaction: OpaquePointer
    private var cursor: OpaquePointer
    /// Which opening of the file both belong to.
    private var opening: Int
    /// Uses within uses, as when the body of a scan reads.
    private var depth = 0
    private var cursorIsTaken = false
    /// How much walks have read since the whole map was let go of.
    private var bytesWalked = 0

    /// Begins one; with `staysOpen` it keeps its view until the end.
    init(_ environment: LMDBEnvironment, staysOpen: Bool = false) throws(LMDBError) {
        self.environment = environment
        environment.gate.enter()
        do throws(LMDBError) {
            (self.transaction, self.cursor) = try Self.begin(environment)
        } catch {
            environment.gate.leave()
            throw error
        }
        self.opening = environment.openings
        if staysOpen {
            self.depth = 1
        } else {
            mdb_txn_reset(self.transaction)
            environment.gate.leave()
        }
    }

    deinit {
        if self.depth == 0 { self.environment.gate.enter() }
        mdb_cursor_close(self.cursor)
        // What an earlier opening leaves behind has nothing to end any more; its few bytes are lost.
        if self.opening == self.environment.openings { mdb_txn_abort(self.transaction) }
        self.environment.gate.leave()
    }

    /// Begins a transaction behind the gate, which is left and entered again while the writer opens the
    /// file anew.
    private static func begin(
        _ environment: LMDBEnvironment
    ) throws(LMDBError) -> (OpaquePointer, OpaquePointer) {
        var transaction: OpaquePointer?
        var cursor: OpaquePointer?
        var code = MDB_PANIC
        for attempt in 0..<LMDBEnvironment.patience where code == MDB_PANIC {
            if attempt > 0 {
                environment.gate.leave()
                usleep(1_000)
                environment.gate.enter()
            }
            code = mdb_txn_begin(environment.handle, nil, UInt32(MDB_RDONLY), &transaction)
        }
        if code == 0 {
            code = mdb_cursor_open(transaction, environment.tree, &cursor)
            if code != 0 { mdb_txn_abort(transaction) }
        }
        guard code == 0, let transaction, let cursor else {
            throw LMDBError("reading the database", code: code)
        }
        return (transaction, cursor)
    }

    /// Calls `body` with the value of a row; false when there is no such row.
    func read(_ bucket: Bucket, _ key: Span<UInt8>, _ body: (Span<UInt8>) -> Void) -> Bool {
        self.read(bucket, keys: key, keyBytes: key.count, body)
    }

    /// Calls `body` with a walk over the rows of a bucket that are not below `start`.
    ///
    /// With `omitsValues`, the values in the value log are not read.
    func walk(
        _ bucket: Bucket,
        from start: Span<UInt8>,
        omitsValues: Bool = false,
        _ body: (inout RowWalk) -> Void
    ) {
        self.withCursor { cursor in
            var walk = RowWalk(
                cursor,
                bucket,
                from: start,
                omitsValues: omitsValues,
                in: self.environment
            )
            body(&walk)
            self.releasePages(of: walk)
        }
    }

    /// Calls `body` with the values of several rows, as `Backend` specifies.
    func read(
        _ bucket: Bucket,
        keys: Span<UInt8>,
        keyBytes: Int,
        _ body: (Span<UInt8>) -> Void
    ) -> Bool {
        guard !keys.isEmpty else { return keyBytes > 0 }
        return self.withCursor { cursor in
            var finder = RowFinder(cursor, bucket, in: self.environment)
            for start in stride(from: 0, to: keys.count, by: keyBytes) {
                guard finder.read(keys.extracting(start..<start + keyBytes), body) else {
                    return false
                }
            }
            return true
        }
    }

    func withCursor<Result>(_ body: (OpaquePointer) -> Result) -> Result {
        self.begin()
        defer { self.end() }
        guard !self.cursorIsTaken else {
            var another: OpaquePointer?
            let code = mdb_cursor_open(self.transaction, self.environment.tree, &another)
            guard code == 0, let another else { Self.fail(code) }
            defer { mdb_cursor_close(another) }
            return body(another)
        }
        self.cursorIsTaken = true
        defer { self.cursorIsTaken = false }
        let code = mdb_cursor_renew(self.transaction, self.cursor)
        guard code == 0 else { Self.fail(code) }
        return body(self.cursor)
    }

    private func releasePages(of walk: borrowing RowWalk) {
        // Within the transaction: between two the map may be made anew elsewhere, and what lies at its
        // old addresses belongs to others.
        walk.walked.letGoIfMany(self.environment.pages)
        // A pass over the file leaves the tree's branches, which lie anywhere, and its short pieces. The
        // faults that this costs readers are few beside the work of the pass.
        self.bytesWalked += walk.walked.bytes
        if walk.isAtEnd, self.bytesWalked >= WalkedPages.bytesMax,
            self.bytesWalked >= self.environment.room.used / 4,
            walk.walked.letGoOfAll(self.environment.pages)
        {
            self.bytesWalked = 0
        }
    }

    private func begin() {
        self.depth += 1
        guard self.depth == 1 else { return }
        self.environment.gate.enter()
        var code = MDB_PANIC
        if self.opening == self.environment.openings { code = mdb_txn_renew(self.transaction) }
        if code == MDB_PANIC { return self.beginAnew() }
        guard code == 0 else { Self.fail(code) }
    }

    /// Goes on with the file as it was opened again.
    private func beginAnew() {
        mdb_cursor_close(self.cursor)
        do throws(LMDBError) {
            (self.transaction, self.cursor) = try Self.begin(self.environment)
        } catch {
            stopMember(error)
        }
        self.opening = self.environment.openings
    }

    private func end() {
        self.depth -= 1
        guard self.depth == 0 else { return }
        mdb_txn_reset(self.transaction)
        self.environment.gate.leave()
    }

    static func fail(_ code: Int32) -> Never {
        stopMember(LMDBError("reading the database", code: code))
    }
}
