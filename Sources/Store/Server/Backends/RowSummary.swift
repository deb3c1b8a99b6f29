import Basics
import CLMDB
import MVCC
import StoreBasics

// The value of a summary, which is stored with a checksum like any row:
//
//     0  the length of the row (little endian)   4  the row's KeyValue without the field `value`

/// What the key index needs of a large row, stored apart so that a start does not read the values.
///
/// Summaries are optional in format 2. A row without one is read instead, and one without a row is ignored.
/// A revision's row never changes, so a release that does not know summaries cannot make one wrong.
enum RowSummary {
    /// From about this length on, LMDB gives a row pages of its own.
    static let rowBytesMin = 2_000
    fileprivate static let headBytes = 4

    /// Makes the summary of a row; false if it would save little.
    static func make(of row: Span<UInt8>, into summary: inout [UInt8]) -> Bool {
        guard row.count >= Self.rowBytesMin, let value = try? Self.valueField(of: row),
            value.count >= row.count / 4 * 3
        else { return false }
        summary.removeAll(keepingCapacity: true)
        withUnsafeBytes(of: UInt32(row.count).littleEndian) { summary.append(contentsOf: $0) }
        summary.append(copying: row.extracting(..<value.lowerBound))
        summary.append(copying: row.extracting(value.upperBound...))
        return true
    }

    private static func valueField(of row: Span<UInt8>) throws(WireError) -> Range<Int>? {
        var cursor = WireCursor(row)
        var start = 0
        while let tag = try cursor.nextTag(row) {
            try cursor.skip(row, tag)
            if tag.number == 5 { return start..<cursor.position }
            start = cursor.position
        }
        return nil
    }
}

extension ReadTransaction {
    /// Scans the bucket `key` as `Backend` specifies, with summaries in place of the rows that have one.
    ///
    /// A row whose key or length is damaged matches no summary, so it is read and fails its checksum.
    /// The exception is a key that has become that of a summary without a row, which only a scrub finds.
    func scanRevisions(
        from start: Span<UInt8>,
        _ body: (_ key: Span<UInt8>, _ row: Span<UInt8>, _ rowBytes: Int) -> Bool
    ) {
        let (format, pages) = (self.environment.format, self.environment.pages)
        self.withCursor { rows in
            self.withCursor { summaries in
                var (key, row) = (MDB_val(), MDB_val())
                var code = RowKey.with(.key, start) {
                    key = $0
                    return mdb_cursor_get(rows, &key, &row, MDB_SET_RANGE)
                }
                var walked = WalkedPages()
                defer { walked.letGoOfStretch(pages) }
                while code == 0, key.isIn(RowKey.mark(.key)) {
                    let (name, bytes) = (key.keyInBucket, row.mv_size - format.checksumBytes)
                    let found =
                        self.summary(of: name.span, rowBytes: bytes, summaries)
                        ?? format.value(of: row, key: key)
                    walked.add(name)
                    walked.add(found)
                    guard body(name.span, found.span, bytes) else { return }
                    code = mdb_cursor_get(rows, &key, &row, MDB_NEXT)
                }
                guard code == 0 || code == MDB_NOTFOUND else { Self.fail(code) }
            }
        }
    }

    private func summary(
        of key: Span<UInt8>,
        rowBytes: Int,
        _ cursor: OpaquePointer
    ) -> UnsafeBufferPointer<UInt8>? {
        guard rowBytes >= RowSummary.rowBytesMin else { return nil }
        return RowKey.with(mark: RowKey.summaryMark, key) { key in
            var row = MDB_val()
            guard mdb_cursor_get(cursor, &key, &row, MDB_SET) == 0 else { return nil }
            let summary = self.environment.format.value(of: row, key: key)
            guard summary.count >= RowSummary.headBytes,
                UInt32(littleEndian: row.mv_data.loadUnaligned(as: UInt32.self)) == rowBytes
            else { return nil }
            return UnsafeBufferPointer(rebasing: summary[RowSummary.headBytes...])
        }
    }
}
