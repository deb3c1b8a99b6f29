import CLMDB

extension LMDBEnvironment {
    /// Verifies the checksum of every row, before the environment is shared.
    ///
    /// Reads verify too, but a row whose key is damaged would only seem to be absent.
    func verifyRows(_ operation: String, skipsLargeRows: Bool) throws(LMDBError) {
        guard self.format != .plain else { return }
        var (transaction, cursor): (OpaquePointer?, OpaquePointer?)
        var code = mdb_txn_begin(self.handle, nil, UInt32(MDB_RDONLY), &transaction)
        guard code == 0 else { throw LMDBError(operation, code: code) }
        defer { mdb_txn_abort(transaction) }
        code = mdb_cursor_open(transaction, self.tree, &cursor)
        guard code == 0 else { throw LMDBError(operation, code: code) }
        defer { mdb_cursor_close(cursor) }
        var (key, row) = (MDB_val(), MDB_val())
        var walked = WalkedPages()
        // Skips the format's row. If a damaged key sorts before it, that row fails the check instead.
        code = mdb_cursor_get(cursor, &key, &row, MDB_FIRST)
        while code == 0 {
            code = mdb_cursor_get(cursor, &key, &row, MDB_NEXT)
            guard code == 0 else { break }
            if skipsLargeRows, key.isIn(RowKey.valueLogMark), row.isLarge(key: key) {
                self.hasUnverifiedRows = true
                continue
            }
            guard self.format.decode(row, key: key) != nil else {
                throw LMDBError(.damaged, operation, RowFormat.mismatch)
            }
            if walked.bytes >= WalkedPages.bytesMax {
                walked.letGoIfMany(self.pages)
                walked = WalkedPages()
            }
            walked.add(row.buffer)
        }
        _ = walked.letGoOfAll(self.pages)
        guard code == MDB_NOTFOUND else { throw LMDBError(operation, code: code) }
    }
}
