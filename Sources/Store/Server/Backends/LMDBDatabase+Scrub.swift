import CLMDB

extension LMDBDatabase {
    /// Reads the value log if opening skipped it, so that a damaged block stops the member.
    ///
    /// No transaction is open during `pause`, which is called after each mebibyte.
    package func scrub(pause: () -> Void) throws(LMDBError) {
        var next: [UInt8]? = []
        while self.hasUnverifiedRows, let start = next {
            next = try ReadTransaction(self.current.environment).verifyBlocks(from: start.span)
            pause()
        }
    }
}

extension ReadTransaction {
    /// Verifies a mebibyte of blocks and the heads of their pages; returns the key to go on with.
    fileprivate func verifyBlocks(from start: Span<UInt8>) -> [UInt8]? {
        self.withCursor { cursor -> [UInt8]? in
            let pageBytes = self.environment.room.page
            var (key, row) = (MDB_val(), MDB_val())
            var code = RowKey.with(mark: RowKey.valueLogMark, start) {
                key = $0
                return self.environment.format.seek(cursor, &key, &row)
            }
            var walked = WalkedPages()
            defer { walked.letGoOfStretch(self.environment.pages) }
            while code == 0 {
                let value = self.environment.format.value(of: row, key: key)
                guard key.isIn(RowKey.valueLogMark) else { return nil }
                if walked.bytes >= WalkedPages.bytesMax { return Array(key.keyInBucket) }
                walked.add(value)
                guard DatabasePages.canFree(row, key: key, pageBytes: pageBytes) else {
                    stopMember(DatabasePages.damagedHead)
                }
                code = mdb_cursor_get(cursor, &key, &row, MDB_NEXT)
            }
            guard code == MDB_NOTFOUND else { Self.fail(code) }
            return nil
        }
    }
}
