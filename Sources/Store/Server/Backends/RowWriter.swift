import CLMDB
import MVCC

/// Writes rows of one bucket through a cursor.
struct RowWriter {
    let cursor: OpaquePointer
    /// A second cursor, if the bucket has summaries.
    let summaries: OpaquePointer?
    let bucket: Bucket
    let format: RowFormat
    let pageBytes: Int
    /// Whether the next row may stand behind everything in the file.
    var appends = false
    /// Used again for each row.
    var summary: [UInt8] = []

    mutating func write(_ row: BatchRows.Row, _ bytes: [UInt8]) -> Int32 {
        let key = bytes.span.extracting(row.keyRange)
        if row.isDeleted { return self.delete(key) }
        let value = bytes.span.extracting(row.valueRange)
        let code = RowKey.with(self.bucket, key) { key in
            if self.appends {
                let code = self.put(key, value, self.cursor, flags: MDB_APPEND)
                if code != MDB_KEYEXIST { return code }
                self.appends = false
            }
            return self.put(key, value, self.cursor)
        }
        guard code == 0, let summaries = self.summaries,
            RowSummary.make(of: value, into: &self.summary)
        else { return code }
        let summary = self.summary
        return RowKey.with(mark: RowKey.summaryMark, key) { self.put($0, summary.span, summaries) }
    }

    private func put(
        _ key: MDB_val,
        _ value: Span<UInt8>,
        _ cursor: OpaquePointer,
        flags: Int32 = 0
    ) -> Int32 {
        var sought = key
        var row = MDB_val(mv_size: value.count + self.format.checksumBytes, mv_data: nil)
        let code = mdb_cursor_put(cursor, &sought, &row, UInt32(flags | MDB_RESERVE))
        if code == 0 { self.format.encode(value, key: key, into: row) }
        return code
    }

    private func delete(_ key: Span<UInt8>) -> Int32 {
        var row = MDB_val()
        let code = RowKey.with(self.bucket, key) { self.delete(&$0, &row, self.cursor) }
        guard code == 0, row.mv_size >= RowSummary.rowBytesMin, let summaries = self.summaries
        else { return code }
        return RowKey.with(mark: RowKey.summaryMark, key) { self.delete(&$0, &row, summaries) }
    }

    private func delete(
        _ key: inout MDB_val,
        _ row: inout MDB_val,
        _ cursor: OpaquePointer
    ) -> Int32 {
        let found = mdb_cursor_get(cursor, &key, &row, MDB_SET_KEY)
        if found == MDB_NOTFOUND { self.format.verifyAbsence(of: key, cursor) }
        guard found == 0 else { return found == MDB_NOTFOUND ? 0 : found }
        guard DatabasePages.canFree(row, key: key, pageBytes: self.pageBytes) else {
            stopMember(DatabasePages.damagedHead)
        }
        return mdb_cursor_del(cursor, 0)
    }
}
