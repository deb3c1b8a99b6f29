public import Basics

/// The rows that were left out of a response, or of a chunk of one, for another thread to fetch.
public struct DeferredRows: Sendable {
    /// Fewer bytes are copied faster than a view is opened.
    fileprivate static let bytesMin = 16 << 10

    fileprivate let source: any CommittedRevisions
    /// A copy of `source.end`, which is compared with every row.
    fileprivate let end: Int64
    /// In the order of the response.
    fileprivate var rows: [DeferredRow] = []
    public fileprivate(set) var byteCount = 0

    /// Fills `response` with the bytes that were `written` and, between them, the rows.
    public func complete(
        _ written: UnsafeRawBufferPointer,
        into response: UnsafeMutableRawBufferPointer
    ) {
        precondition(
            response.count == written.count + self.byteCount,
            "the buffer has another length"
        )
        var (copied, position) = (0, 0)
        func copyWritten(upTo end: Int) {
            let count = end - position
            unsafe UnsafeMutableRawBufferPointer(rebasing: response[position..<end])
                .copyMemory(
                    from: UnsafeRawBufferPointer(rebasing: written[copied..<copied + count])
                )
            copied += count
        }
        for row in self.rows {
            copyWritten(upTo: row.offset)
            position = row.offset + row.count
        }
        copyWritten(upTo: response.count)
        // Neighbouring revisions share a page.
        unsafe self.source.copy(self.rows.sorted { $0.revision < $1.revision }, into: response)
    }
}

extension Keyspace {
    /// Lets `body`, which serves a range or a step of a long read, leave committed rows out of `writer`.
    ///
    /// `body` must not write the range with `WireWriter.nested`, whose length would lack those rows.
    public func deferringRows<Result, Failure>(
        of writer: inout WireWriter,
        _ body: (inout WireWriter) throws(Failure) -> Result
    ) throws(Failure) -> (result: Result, rows: DeferredRows?) {
        self.deferralStart = writer.bytes.count
        defer { (self.deferralStart, self.deferredRows) = (nil, nil) }
        let result = try body(&writer)
        return (result, self.deferredBytes > 0 ? self.deferredRows : nil)
    }

    var deferredBytes: Int { self.deferredRows?.byteCount ?? 0 }

    /// Opens a view for the rows that follow, if the caller allows it and they have enough bytes.
    func beginDeferring(bytes: Int) {
        guard bytes >= DeferredRows.bytesMin, self.deferralStart != nil, self.deferredRows == nil
        else { return }
        self.deferredRows = self.store.committedRevisions().map {
            DeferredRows(source: $0, end: $0.end)
        }
    }

    /// Appends a key to a RangeResponse without its row; false if the row has to be read now.
    func deferRow(of state: KeyState, in writer: inout WireWriter) -> Bool {
        guard let start = self.deferralStart, let end = self.deferredRows?.end,
            state.modified.main < end, state.rowBytes > 0
        else { return false }
        writer.tag(2, .lengthDelimited)
        writer.varint(UInt64(state.rowBytes))
        let row = DeferredRow(
            revision: state.modified,
            offset: writer.bytes.count - start + self.deferredBytes,
            count: Int(state.rowBytes)
        )
        self.deferredRows?.rows.append(row)
        self.deferredRows?.byteCount += row.count
        return true
    }
}
