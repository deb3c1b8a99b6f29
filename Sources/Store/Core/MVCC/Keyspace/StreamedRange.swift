public import Basics
public import EtcdAPI

/// A range whose pieces are made as fast as its reader takes them, each a `RangeResponse` by itself.
///
/// It keeps nothing but its revision and its next key, so that it may wait as long as it likes: no
/// compaction waits for it, and one that passes its revision ends it.
public struct StreamedRange: Sendable {
    fileprivate var range: LongRange

    /// Begins a range whose request was checked; nil when it asks for keys in another order than theirs.
    ///
    /// - Parameters:
    ///   - request: What is asked.
    ///   - header: Of the last piece; its revision is read unless the request names one.
    public init?(_ request: RangeRequest, header: ResponseHeader) {
        guard request.sortTarget == .key, request.sortOrder != .descend else { return nil }
        var request = request
        request.sortOrder = .none
        if request.rangeEnd.isEmpty { request.rangeEnd = request.key + [0] }
        self.range = LongRange(
            request,
            header,
            revision: request.revision > 0 ? request.revision : header.revision,
            current: header.revision,
            count: nil
        )
        self.range.hasHeader = true
    }
}

extension Keyspace {
    /// Appends the next piece, which is empty where keys were only counted; true when it was the last.
    ///
    /// - Throws: `compacted`.
    public func rangeStep(
        _ stream: inout StreamedRange,
        limit: RangeLimit,
        into writer: inout WireWriter
    ) throws(EtcdError) -> Bool {
        _ = try self.readable(stream.range.revision)
        guard self.rangeStep(&stream.range, limit: limit, into: &writer) else { return false }
        Self.write(stream.range.header, at: stream.range.current, into: &writer)
        return true
    }
}
