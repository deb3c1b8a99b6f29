public import Basics

/// The rows that were left out of a response, or of a chunk of one, for another thread to fetch.
public struct DeferredRows: Sendable {
    /// Fewer bytes are copied faster than a view is opened.
    fileprivate static let bytesMin = 16 << 10

    fileprivate let source: any CommittedRevisions
    /// In the order of the response.
    fileprivate let rows: [DeferredRow]
    public let byteCount: Int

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

/// The rows that the response being written lacks so far.
struct RowDeferral {
    /// The writer's offset of the response; nil if its caller needs all rows.
    var start: Int?
    var source: (any CommittedRevisions)?
    /// Rows below this revision are left out, so none while there is no source.
    var end: Int64 = 0
    var rows: [DeferredRow] = []
    var byteCount = 0

    /// Appends a key to a RangeResponse without its row; false if the row has to be read now.
    mutating func leaveOut(_ state: KeyState, of writer: inout WireWriter) -> Bool {
        guard state.modified.main < self.end, state.rowBytes > 0, let start = self.start else {
            return false
        }
        writer.tag(2, .lengthDelimited)
        writer.varint(UInt64(state.rowBytes))
        let offset = writer.bytes.count - start + self.byteCount
        self.rows.append(
            DeferredRow(revision: state.modified, offset: offset, count: Int(state.rowBytes))
        )
        self.byteCount += Int(state.rowBytes)
        return true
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
        self.deferral.start = writer.bytes.count
        defer { self.deferral = RowDeferral() }
        let result = try body(&writer)
        guard self.deferral.byteCount > 0, let source = self.deferral.source else {
            return (result, nil)
        }
        return (
            result,
            DeferredRows(
                source: source,
                rows: self.deferral.rows,
                byteCount: self.deferral.byteCount
            )
        )
    }

    /// Opens a view for the rows that follow, if the caller allows it and they have enough bytes.
    func beginDeferring(bytes: Int) {
        guard bytes >= DeferredRows.bytesMin, self.deferral.start != nil,
            self.deferral.source == nil,
            let source = self.store.committedRevisions()
        else { return }
        (self.deferral.source, self.deferral.end) = (source, source.end)
    }
}
