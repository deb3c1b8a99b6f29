import CLMDB

/// A damaged key misleads a search, so the rows that show the absence of others are verified too.
extension RowFormat {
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
        guard isInOrder else { stopMember("the file is damaged (keys out of order)") }
        key = sought
        return mdb_cursor_get(cursor, &key, &row, MDB_SET_RANGE)
    }

    /// Stops the member if damage may be the reason why a key was not found.
    func verifyAbsence(of key: MDB_val, _ cursor: OpaquePointer) {
        var (key, row) = (key, MDB_val())
        if self.seek(cursor, &key, &row) == 0 { self.verify(row, key: key) }
    }

    /// Verifies a row of any bucket.
    func verify(_ row: MDB_val, key: MDB_val) {
        if key.isIn(RowKey.formatMark), key.keyInBucket.elementsEqual(LMDBEnvironment.formatKey) {
            return
        }
        _ = self.value(of: row, key: key)
    }
}
