public import Basics
public import EtcdAPI

/// A read whose response is built in bounded steps.
public enum LongRead: Sendable {
    case range(LongRange)
    /// Writes nothing, and becomes a `txn`.
    case comparison(LongComparison)
    case txn(LongTxn)

    public var isComparing: Bool { if case .comparison = self { true } else { false } }

    /// The memory that the read holds between steps in order to sort.
    public var sortingBytes: Int {
        switch self {
        case .range(let range): range.sortingBytes
        case .comparison: 0
        case .txn(let txn): txn.current?.sortingBytes ?? 0
        }
    }

    /// Whether physical compaction at this revision could delete rows that the read still needs.
    public func isTouched(byCompactionAt compacted: Int64) -> Bool {
        switch self {
        case .range(let range): range.isTouched(byCompactionAt: compacted)
        case .comparison(let comparison): comparison.compactRevision < compacted
        case .txn(let txn): txn.ranges.contains { $0.isTouched(byCompactionAt: compacted) }
        }
    }
}

/// A read-only transaction that is too large to serve in one step.
///
/// Protobuf prefixes each nested response with its length, so a first pass measures all ranges and
/// a second one writes them.
public struct LongTxn: Sendable {
    let header: [UInt8]
    let shape: TxnShape
    let ranges: [LongRange]
    /// The range being read, and its index in `ranges`.
    var current: LongRange?
    var place = 0
    var lengths: [Int]
    /// The protobuf framing before each range's response and after the last; empty until all are
    /// measured.
    var frames: [[UInt8]] = []
    /// During `measureStep`, the bytes that were counted but not written; otherwise nil.
    var unwritten: Int?

    init(header: [UInt8], shape: TxnShape, ranges: [LongRange]) {
        self.header = header
        self.shape = shape
        self.ranges = ranges
        self.lengths = ranges.map { _ in 0 }
    }
}

extension Keyspace {
    /// Appends the next chunk of a read's response, within `limit`; true if it was the last.
    ///
    /// - Throws: Before the first byte, if a transaction's branch reads a compacted or future revision.
    public func readStep(
        _ read: inout LongRead,
        limit: RangeLimit,
        into writer: inout WireWriter
    ) throws(EtcdError) -> Bool {
        // Consuming it leaves one owner of its arrays, which are then changed in place.
        switch consume read {
        case .range(var range):
            let isDone = self.rangeStep(&range, limit: limit, into: &writer)
            read = .range(range)
            return isDone
        case .comparison(var comparison):
            let path = self.compareStep(&comparison, limit: limit)
            read = .comparison(comparison)
            guard let path else { return false }
            let (shape, ranges) = try self.branches(path, of: comparison)
            read = .txn(self.longTxn(shape, ranges, after: comparison))
            return false
        case .txn(var txn):
            let isDone = self.step(&txn, limit, into: &writer)
            read = .txn(txn)
            return isDone
        }
    }

    /// Advances a read like `readStep`, and returns the chunk's size; `scratch` is left as it was.
    public func measureStep(
        _ read: inout LongRead,
        limit: RangeLimit,
        scratch: inout WireWriter
    ) -> (bytes: Int, isDone: Bool) {
        switch consume read {
        case .range(var range):
            let result = self.measureStep(&range, limit: limit, scratch: &scratch)
            read = .range(range)
            return result
        case .comparison: preconditionFailure("a comparison cannot be measured")
        case .txn(var txn):
            let start = scratch.bytes.count
            defer { scratch.removeAll(from: start) }
            txn.unwritten = 0
            let isDone = self.step(&txn, limit, into: &scratch)
            let bytes = scratch.bytes.count - start + (txn.unwritten ?? 0)
            read = .txn(txn)
            return (bytes, isDone)
        }
    }

    private func step(
        _ txn: inout LongTxn,
        _ limit: RangeLimit,
        into writer: inout WireWriter
    ) -> Bool {
        let isMeasuring = txn.frames.isEmpty
        if !isMeasuring, txn.current == nil {
            let frame = txn.frames[txn.place]
            writer.raw(frame.span)
        }
        guard txn.place < txn.ranges.count else {
            if isMeasuring {
                (txn.frames, txn.place) = (txn.shape.frames(txn.lengths, behind: txn.header), 0)
            }
            return !isMeasuring
        }
        var range = txn.current.take() ?? txn.ranges[txn.place]
        let isDone: Bool
        if isMeasuring || txn.unwritten != nil {
            let piece = self.measureStep(&range, limit: limit, scratch: &writer)
            if isMeasuring {
                txn.lengths[txn.place] += piece.bytes
            } else {
                txn.unwritten = piece.bytes
            }
            isDone = piece.isDone
        } else {
            isDone = self.rangeStep(&range, limit: limit, into: &writer)
        }
        if isDone { txn.place += 1 } else { txn.current = range }
        return false
    }
}
