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
    /// A damaged key may match a summary that an older release left behind, but then its own summary has no row,
    /// so the rows on both sides of such a summary are verified. For a row that never had a summary, only a scrub finds that.
    func scanRevisions(
        from start: Span<UInt8>,
        _ body: (_ key: Span<UInt8>, _ row: Span<UInt8>, _ rowBytes: Int) -> Bool
    ) {
        let (format, pages) = (self.environment.format, self.environment.pages)
        self.withCursor { rows in
            self.withCursor { cursor in
                var summaries = SummaryCursor(cursor, from: start, format)
                var (key, row) = (MDB_val(), MDB_val())
                var code = RowKey.with(.key, start) {
                    key = $0
                    return format.seek(rows, &key, &row)
                }
                var walked = WalkedPages()
                defer { walked.letGoOfStretch(pages) }
                while code == 0, key.isIn(RowKey.mark(.key)) {
                    let (name, bytes) = (key.keyInBucket, row.mv_size - format.checksumBytes)
                    let summary = summaries.take(name, rowBytes: bytes)
                    var (nextKey, nextRow) = (MDB_val(), MDB_val())
                    code = mdb_cursor_get(rows, &nextKey, &nextRow, MDB_NEXT)
                    let hasNext = code == 0 && nextKey.isIn(RowKey.mark(.key))
                    let isBesideOrphan = summaries.precedes(hasNext ? nextKey.keyInBucket : nil)
                    let found = (isBesideOrphan ? nil : summary) ?? format.value(of: row, key: key)
                    walked.add(name)
                    walked.add(found)
                    guard body(name.span, found.span, bytes) else { return }
                    (key, row) = (nextKey, nextRow)
                }
                guard code == 0 || code == MDB_NOTFOUND else { Self.fail(code) }
                if code == 0 { format.verify(row, key: key) }
            }
        }
    }
}

/// Walks the summaries beside their rows.
private struct SummaryCursor {
    private let cursor: OpaquePointer
    private let format: RowFormat
    private var key = MDB_val()
    private var row = MDB_val()
    /// The key of the current summary's row; nil after the last.
    private var name: UnsafeBufferPointer<UInt8>?

    init(_ cursor: OpaquePointer, from start: Span<UInt8>, _ format: RowFormat) {
        (self.cursor, self.format) = (cursor, format)
        RowKey.with(mark: RowKey.summaryMark, start) {
            self.key = $0
            self.move(MDB_SET_RANGE)
        }
    }

    private mutating func move(_ operation: MDB_cursor_op) {
        let code = mdb_cursor_get(self.cursor, &self.key, &self.row, operation)
        guard code == 0 || code == MDB_NOTFOUND else { ReadTransaction.fail(code) }
        self.name = code == 0 && self.key.isIn(RowKey.summaryMark) ? self.key.keyInBucket : nil
    }

    /// Whether a summary is left before a key, or with nil at all.
    func precedes(_ key: UnsafeBufferPointer<UInt8>?) -> Bool {
        guard let name = self.name else { return false }
        return key.map(name.lexicographicallyPrecedes) ?? true
    }

    /// Moves past a row's summary, and returns it unless it follows one without a row.
    mutating func take(
        _ key: UnsafeBufferPointer<UInt8>,
        rowBytes: Int
    ) -> UnsafeBufferPointer<UInt8>? {
        let followsOrphan = self.precedes(key)
        while self.precedes(key) { self.move(MDB_NEXT) }
        guard self.name?.elementsEqual(key) == true else { return nil }
        defer { self.move(MDB_NEXT) }
        let summary = self.format.value(of: self.row, key: self.key)
        guard !followsOrphan, summary.count >= RowSummary.headBytes,
            UInt32(littleEndian: self.row.mv_data.loadUnaligned(as: UInt32.self)) == rowBytes
        else { return nil }
        return UnsafeBufferPointer(rebasing: summary[RowSummary.headBytes...])
    }
}
