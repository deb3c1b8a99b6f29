public import Basics

/// A read whose answer is made in steps.
public enum LongRead: Sendable {
    case range(LongRange)
    case txn(LongTxn)

    /// Whether a compaction at a revision would delete what it has yet to read.
    public func isTouched(byCompactionAt compacted: Int64) -> Bool {
        switch self {
        case .range(let range): range.isTouched(byCompactionAt: compacted)
        case .txn(let txn): txn.ranges.contains { $0.isTouched(byCompactionAt: compacted) }
        }
    }
}

/// A transaction that only reads, and is too long to be answered at once.
///
/// The answer of each range stands behind its length. So all ranges are measured before the first is
/// sent.
public struct LongTxn: Sendable {
    let header: [UInt8]
    let shape: TxnShape
    let ranges: [LongRange]
    /// The range that is being read, and its position.
    var current: LongRange?
    var place = 0
    var lengths: [Int]
    /// The bytes before each range's answer and behind the last; empty until all are measured.
    var frames: [[UInt8]] = []
    /// The bytes that a step has measured instead of writing; nil while the answer itself is wanted.
    var unwritten: Int?

    init(header: [UInt8], shape: TxnShape, ranges: [LongRange]) {
        self.header = header
        self.shape = shape
        self.ranges = ranges
        self.lengths = ranges.map { _ in 0 }
    }
}

extension Keyspace {
    /// Goes on with a read, as far as the limit allows, and appends the next piece of its answer.
    ///
    /// Returns true when that was the last.
    public func readStep(
        _ read: inout LongRead,
        limit: RangeLimit,
        into writer: inout WireWriter
    ) -> Bool {
        // Consuming it leaves one owner of its arrays, which are then changed in place.
        switch consume read {
        case .range(var range):
            let isDone = self.rangeStep(&range, limit: limit, into: &writer)
            read = .range(range)
            return isDone
        case .txn(var txn):
            let isDone = self.step(&txn, limit, into: &writer)
            read = .txn(txn)
            return isDone
        }
    }

    /// Advances a read like `readStep`, and returns the piece's length; `scratch` is left as it was.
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
