public import Basics
import EtcdAPI
import HeapModule
import StoreBasics

/// The work limit for one step of a range.
public struct RangeLimit: Sendable {
    /// The maximum number of keys to scan.
    public var keys: Int
    /// The maximum bytes of rows to read; the last row may exceed it.
    public var bytes: Int

    /// Both limits must be positive, so that every step makes progress.
    public init(keys: Int, bytes: Int) {
        precondition(keys > 0 && bytes > 0, "a limit of \(keys) keys and \(bytes) bytes")
        self.keys = keys
        self.bytes = bytes
    }

    static let unlimited = RangeLimit(keys: Int.max, bytes: Int.max)
}

/// A range request that is too large to serve in one step.
///
/// It reads at a fixed revision, so concurrent writes do not affect it. Only physical compaction
/// could, so `compactStep` must wait while `isTouched(byCompactionAt:)` is true. Compaction cannot
/// starve, because ranges that start after it was requested never block it.
///
/// Results in key order are written during the index scan. Any other order uses a merge sort: each
/// step of the scan produces a sorted run, and the runs are merged as the response is written.
public struct LongRange: Sendable {
    public let revision: Int64
    let request: RangeRequest
    let header: ResponseHeader
    /// The store's revision when the range began, for the response header.
    let current: Int64
    /// The total number of keys in the range, if it is known without a scan.
    let knownCount: Int?

    /// Whether the response is in ascending key order, and so needs no sorting.
    let isInOrder: Bool
    /// How many matching keys to collect: all, or one more than the limit in order to set `more`.
    let wanted: Int

    /// The key at which the index scan resumes; nil once it has finished.
    var next: [UInt8]?
    var hasHeader = false
    /// The numbers of keys so far that exist at `revision`, passed the filters, and were returned.
    var counted = 0
    var passed = 0
    var answered = 0

    /// Keys of the response whose rows this step will read in one batch, and the size of those
    /// rows.
    var batch: [FoundKey] = []
    var batchBytes = 0
    /// Whether only the size of the response is needed, so that `batch` rows are not read.
    var isMeasuring = false

    /// Matching keys, buffered for sorting until the scan ends.
    var found: [FoundKey] = []
    /// When sorting by value, the values of the keys in `found` that are not in a run yet.
    var values: [[UInt8]] = []
    var valueBytes = 0
    /// The sorted runs of `found` that still have keys.
    var runs = Heap<Run>()

    /// Runs are ordered by their first remaining keys.
    struct Run: Comparable, Sendable {
        /// The indices in `found` of the run's remaining keys.
        let keys: Range<Int>
        /// What the first of them is sorted by: a number or its value.
        ///
        /// The other is 0 or empty.
        let number: Int64
        let value: [UInt8]
        let isDescending: Bool

        static func < (left: Run, right: Run) -> Bool {
            let (low, high) = left.isDescending ? (right, left) : (left, right)
            if low.number != high.number { return low.number < high.number }
            if low.value != high.value { return ByteOrder.precedes(low.value, high.value) }
            return left.keys.lowerBound < right.keys.lowerBound
        }
    }

    init(
        _ request: RangeRequest,
        _ header: ResponseHeader,
        revision: Int64,
        current: Int64,
        count: Int?
    ) {
        self.request = request
        self.header = header
        self.revision = revision
        self.current = current
        self.knownCount = count
        self.next = request.key
        self.isInOrder = Self.isInKeyOrder(request)
        let limit = request.keyLimit
        self.wanted = request.mustSeeAll || limit == Int.max ? Int.max : limit + 1
    }

    /// Whether physical compaction at this revision could delete rows that the range still needs.
    public func isTouched(byCompactionAt compacted: Int64) -> Bool { self.revision < compacted }

    private static func isInKeyOrder(_ request: RangeRequest) -> Bool {
        guard let order = request.effectiveOrder else { return true }
        switch request.sortTarget {
        case .key: return order == .ascend
        case .value: return false
        default: return request.sortTarget.number == nil
        }
    }

    /// The bytes outside the writer that count against a step's limit.
    var unwrittenBytes: Int { self.valueBytes + (self.isMeasuring ? 0 : self.batchBytes) }

    /// The memory that sorting takes between steps.
    var sortingBytes: Int {
        let keyBytes = self.found.count * MemoryLayout<FoundKey>.stride
        return self.runs.unordered.reduce(keyBytes) { $0 + $1.value.count }
    }

    var knowsEnough: Bool { self.passed >= self.wanted && self.knownCount != nil }
}

extension Keyspace {
    /// Appends the next chunk of a range's response, within `limit`; true if it was the last.
    public func rangeStep(
        _ range: inout LongRange,
        limit: RangeLimit,
        into writer: inout WireWriter
    ) -> Bool {
        let isDone = self.findNext(&range, limit, into: &writer)
        self.spliceBatch(&range, into: &writer)
        guard isDone else { return false }
        Self.writeCounts(of: range, into: &writer)
        self.rememberCount(range.knownCount ?? range.counted, of: range.request, at: range.revision)
        return true
    }

    /// Advances a range like `rangeStep`, and returns the chunk's size; `scratch` is left as it
    /// was.
    func measureStep(
        _ range: inout LongRange,
        limit: RangeLimit,
        scratch: inout WireWriter
    ) -> (bytes: Int, isDone: Bool) {
        let start = scratch.bytes.count
        defer { scratch.removeAll(from: start) }
        (range.isMeasuring, range.batchBytes) = (true, 0)
        let isDone = self.rangeStep(&range, limit: limit, into: &scratch)
        return (scratch.bytes.count - start + range.batchBytes, isDone)
    }

    private func findNext(
        _ range: inout LongRange,
        _ limit: RangeLimit,
        into writer: inout WireWriter
    ) -> Bool {
        let start = writer.bytes.count
        if !range.hasHeader {
            range.hasHeader = true
            Self.write(range.header, at: range.current, into: &writer)
        }
        if range.next != nil {
            guard self.walk(&range, limit, start, into: &writer) else { return false }
            range.next = nil
            // Buffered keys are merged in later steps. A count-only or key-ordered range is
            // complete here.
            if !range.found.isEmpty { return false }
        }
        return self.answerFound(&range, limit, start, into: &writer)
    }

    private static func writeCounts(of range: LongRange, into writer: inout WireWriter) {
        if !range.request.countOnly { writer.bool(3, range.passed > range.request.keyLimit) }
        writer.int64(4, Int64(range.knownCount ?? range.counted))
    }

    /// Adds a key to the response.
    ///
    /// A row of known length is read later, together with others.
    @inline(__always)
    private func answer(_ key: FoundKey, _ range: inout LongRange, into writer: inout WireWriter) {
        range.answered += 1
        guard let bytes = key.state.splicedBytes(keysOnly: range.request.keysOnly) else {
            self.spliceBatch(&range, into: &writer)
            return self.splice(key, range.request.keysOnly, into: &writer)
        }
        range.batchBytes += bytes
        if !range.isMeasuring { range.batch.append(key) }
    }

    private func spliceBatch(_ range: inout LongRange, into writer: inout WireWriter) {
        guard !range.batch.isEmpty else { return }
        self.beginDeferring(bytes: range.batchBytes)
        self.splice(range.batch, false, into: &writer)
        range.batch.removeAll(keepingCapacity: true)
        range.batchBytes = 0
    }

    /// Scans the next keys of the index; true when the scan is complete.
    private func walk(
        _ range: inout LongRange,
        _ limit: RangeLimit,
        _ start: Int,
        into writer: inout WireWriter
    ) -> Bool {
        guard let next = range.next,
            let (first, last) = self.bounds(next, range.request.rangeEnd)
        else { return true }
        let runStart = range.found.count
        defer { range.endRun(from: runStart) }
        var position = first
        var keysLeft = limit.keys
        while position != last {
            if range.knowsEnough { return true }
            let handle = self.index.keys.handle(at: position)
            let bytes = writer.bytes.count - start + self.deferral.byteCount + range.unwrittenBytes
            guard keysLeft > 0, bytes < limit.bytes else {
                range.next = self.index.keys.key(handle)
                return false
            }
            keysLeft -= 1
            if let state = self.index.state(handle, at: range.revision) {
                self.take(FoundKey(handle: handle, state: state), &range, into: &writer)
            }
            self.index.keys.advance(&position)
        }
        return true
    }

    private func take(_ key: FoundKey, _ range: inout LongRange, into writer: inout WireWriter) {
        range.counted += 1
        guard !range.request.countOnly, range.passed < range.wanted, range.request.passes(key.state)
        else {
            return
        }
        range.passed += 1
        guard range.isInOrder else {
            range.found.append(key)
            guard range.request.sortTarget == .value else { return }
            range.values.append(self.value(key))
            range.valueBytes += range.values[range.values.count - 1].count
            return
        }
        guard range.answered < range.request.keyLimit else { return }
        self.answer(key, &range, into: &writer)
    }

    private func value(_ key: FoundKey) -> [UInt8] { self.keyValue(key.state.modified).value }

    /// Merges the next keys of the sorted runs into the response; true when it is complete.
    private func answerFound(
        _ range: inout LongRange,
        _ limit: RangeLimit,
        _ start: Int,
        into writer: inout WireWriter
    ) -> Bool {
        var keysLeft = limit.keys
        while range.answered < range.request.keyLimit, let run = range.runs.min {
            let bytes = writer.bytes.count - start + self.deferral.byteCount + range.unwrittenBytes
            guard keysLeft > 0, bytes < limit.bytes else { return false }
            keysLeft -= 1
            let key = range.found[run.keys.lowerBound]
            self.answer(key, &range, into: &writer)
            self.advance(&range, run)
        }
        return true
    }

    /// Advances the run at the top of the merge heap to its next key.
    private func advance(_ range: inout LongRange, _ run: LongRange.Run) {
        let rest = run.keys.dropFirst()
        guard let next = rest.first else {
            range.runs.removeMin()
            return
        }
        let value = range.request.sortTarget == .value ? self.value(range.found[next]) : []
        let advanced = range.run(of: rest, firstValue: value)
        range.runs.replaceMin(with: advanced)
    }
}

/// Sorting in runs: keys that compare equal stay in the order in which they were found.
extension LongRange {
    private var isDescending: Bool { self.request.effectiveOrder == .descend }

    /// Sorts the keys in `found` from `start` on into a new run.
    fileprivate mutating func endRun(from start: Int) {
        guard self.found.count > start else { return }
        let keys = start..<self.found.count
        var first: [UInt8] = []
        switch self.request.sortTarget {
        case .key: self.found[keys].reverse()
        case .value: first = self.sortByValue(keys)
        default: self.sortByNumber(keys)
        }
        let run = self.run(of: keys, firstValue: first)
        self.runs.insert(run)
    }

    fileprivate func run(of keys: Range<Int>, firstValue: [UInt8]) -> Run {
        let target = self.request.sortTarget
        // The scan is in key order, so the position of a run stands for its keys.
        let number =
            target == .key
            ? Int64(keys.lowerBound) : target.number?(self.found[keys.lowerBound].state) ?? 0
        return Run(keys: keys, number: number, value: firstValue, isDescending: self.isDescending)
    }

    private mutating func sortByNumber(_ keys: Range<Int>) {
        guard let number = self.request.sortTarget.number else { return }
        if self.isDescending {
            self.found[keys].sort { number($1.state) < number($0.state) }
        } else {
            self.found[keys].sort { number($0.state) < number($1.state) }
        }
    }

    private mutating func sortByValue(_ keys: Range<Int>) -> [UInt8] {
        var pairs = Array(zip(self.found[keys], self.values))
        if self.isDescending {
            pairs.sort { ByteOrder.precedes($1.1, $0.1) }
        } else {
            pairs.sort { ByteOrder.precedes($0.1, $1.1) }
        }
        self.found.replaceSubrange(keys, with: pairs.map(\.0))
        self.values.removeAll(keepingCapacity: true)
        self.valueBytes = 0
        return pairs[0].1
    }
}
