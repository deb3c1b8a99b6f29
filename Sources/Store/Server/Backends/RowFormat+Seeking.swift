import CLMDB

/// A damaged key misleads a search, so the rows that show the absence of others are verified too.
///
/// Pages have no checksums. Until a request needs a hidden row, or until the next start,
/// defragmentation or snapshot, a damaged branch page can go unnoticed and change the hash.
extension RowFormat {
    static let disorder = "the file is damaged (keys out of order)"

    /// Moves a cursor to the first row at or after `key`, and returns LMDB's code.
    func seek(_ cursor: OpaquePointer, _ key: inout MDB_val, _ row: inout MDB_val) -> Int32 {
        let sought = key
        let code = mdb_cursor_get(cursor, &key, &row, MDB_SET_RANGE)
        guard code == MDB_NOTFOUND || code == 0 && !key.buffer.elementsEqual(sought.buffer) else {
            return code
        }
        var isInOrder = code != 0 || sought.buffer.lexicographicallyPrecedes(key.buffer)
        if mdb_cursor_get(cursor, &key, &row, code == 0 ? MDB_PREV : MDB_LAST) == 0 {
            self.verify(row, key: key)
            isInOrder = isInOrder && key.buffer.lexicographicallyPrecedes(sought.buffer)
        }
        guard isInOrder else { stopMember(Self.disorder) }
        key = sought
        return mdb_cursor_get(cursor, &key, &row, MDB_SET_RANGE)
    }

    /// Stops the member if damage may be the reason why a key was not found.
    func verifyAbsence(of key: MDB_val, _ cursor: OpaquePointer) {
        var (next, row) = (key, MDB_val())
        guard self.seek(cursor, &next, &row) == 0 else { return }
        // A damaged branch has led the search to the previous leaf.
        if next.buffer.elementsEqual(key.buffer) { stopMember(Self.disorder) }
        self.verify(row, key: next)
    }

    /// Verifies a row of any bucket.
    func verify(_ row: MDB_val, key: MDB_val) {
        if key.isIn(RowKey.formatMark), key.keyInBucket.elementsEqual(LMDBEnvironment.formatKey) {
            return
        }
        _ = self.value(of: row, key: key)
    }
}
