public import Basics
public import EtcdAPI
import StoreBasics

/// A key that a range matched, with its state at the requested revision.
struct FoundKey: BitwiseCopyable, Sendable {
    var handle: UInt32
    var state: KeyState
}

extension Keyspace {
    /// Serves a range request in one call, whatever the size of the response.
    ///
    /// - Throws: `compacted` or `futureRev` when the revision cannot be read.
    public func range(
        _ request: RangeRequest,
        header: ResponseHeader,
        into writer: inout WireWriter
    ) throws(EtcdError) {
        let revision = try self.readable(request.revision)
        self.counts.ranges &+= 1
        let start = writer.bytes.count
        let isWhole = self.answer(request, at: revision, header, .unlimited, into: &writer)
        precondition(isWhole, "\(writer.bytes.count - start) bytes were too many without a limit")
    }

    /// Serves a range request that fits within `limit`, and returns nil.
    ///
    /// For a larger one, it appends nothing and returns a `LongRange` to continue with `rangeStep`.
    ///
    /// - Throws: `compacted` or `futureRev` when the revision cannot be read.
    public func range(
        _ request: RangeRequest,
        header: ResponseHeader,
        limit: RangeLimit,
        into writer: inout WireWriter
    ) throws(EtcdError) -> LongRange? {
        let revision = try self.readable(request.revision)
        self.counts.ranges &+= 1
        let start = writer.bytes.count
        if self.answer(request, at: revision, header, limit, into: &writer) { return nil }
        writer.removeAll(from: start)
        self.deferral = RowDeferral()
        return self.longRange(request, at: revision, current: self.revisionInTransaction, header)
    }

    func longRange(
        _ request: RangeRequest,
        at revision: Int64,
        current: Int64,
        _ header: ResponseHeader
    ) -> LongRange {
        var request = request
        // The index scan needs a range end, even for a single key.
        if request.rangeEnd.isEmpty { request.rangeEnd = request.key + [0] }
        let isCurrent = revision == self.revisionInTransaction
        return LongRange(
            request,
            header,
            revision: revision,
            current: current,
            count: isCurrent
                ? self.countLive(request.key, request.rangeEnd)
                : self.countFromEarlierPage(request, at: revision)
        )
    }

    /// Appends the response to a range request.
    ///
    /// Returns false, with the response incomplete, if that would scan more keys or bytes than `most` allows.
    func answer(
        _ request: RangeRequest,
        at revision: Int64,
        _ header: ResponseHeader,
        _ most: RangeLimit,
        into writer: inout WireWriter
    ) -> Bool {
        let start = writer.bytes.count
        Self.write(header, at: self.revisionInTransaction, into: &writer)
        guard !request.countOnly else {
            guard let count = self.countKeys(request, at: revision, most) else { return false }
            writer.int64(4, Int64(count))
            return true
        }
        // As in etcd, only a sort order or a filter makes the scan ignore the limit. With a sort
        // target but no order, just the first `limit + 1` keys are fetched, sorted and truncated.
        let limit = request.keyLimit
        let total = self.find(
            request.key,
            request.rangeEnd,
            at: revision,
            limit: request.mustSeeAll || limit == Int.max ? Int.max : limit + 1,
            visits: most.keys,
            knownCount: revision < self.revisionInTransaction
                ? self.countFromEarlierPage(request, at: revision) : nil
        )
        guard let total else { return false }
        self.rememberCount(total, of: request, at: revision)
        if request.filters { self.found.removeAll { !request.passes($0.state) } }
        guard self.sortFound(request, most) else { return false }
        let isMore = self.found.count > limit
        if isMore { self.found.removeSubrange(limit...) }
        guard
            self.spliceFound(
                request.keysOnly,
                upTo: most.bytes - (writer.bytes.count - start),
                &writer
            )
        else { return false }
        writer.bool(3, isMore)
        writer.int64(4, Int64(total))
        return true
    }

    /// Appends the rows of `found`; false if those before the last exceed `bytesMax`.
    private func spliceFound(
        _ keysOnly: Bool,
        upTo bytesMax: Int,
        _ writer: inout WireWriter
    ) -> Bool {
        var (known, areAllKnown) = (0, true)
        for key in self.found.dropLast() {
            if let bytes = key.state.splicedBytes(keysOnly: keysOnly) {
                known += bytes
            } else {
                areAllKnown = false
            }
        }
        guard self.found.isEmpty || known <= bytesMax else { return false }
        self.beginDeferring(bytes: known)
        if areAllKnown {
            self.splice(self.found, keysOnly, into: &writer)
            return true
        }
        let start = writer.bytes.count
        for key in self.found {
            guard writer.bytes.count - start + self.deferral.byteCount <= bytesMax else {
                return false
            }
            self.splice(key, keysOnly, into: &writer)
        }
        return true
    }

    /// Resolves a requested revision, where 0 or less means the current one; throws if it is
    /// unreadable.
    func readable(_ revision: Int64) throws(EtcdError) -> Int64 {
        let current = self.revisionInTransaction
        if revision > current { throw .futureRev }
        if revision <= 0 { return current }
        if revision < self.compactRevision { throw .compacted }
        return revision
    }

    /// The size of a range's current rows, or of `limit` of them if that is positive.
    ///
    /// It looks at about `keysLeft` keys, or at one, and takes the rest to be alike.
    public func estimateBytes(
        _ key: [UInt8],
        _ end: [UInt8],
        limit: Int64,
        keysLeft: inout Int
    ) -> Int {
        let wanted = limit > 0 ? Int(limit) : Int.max
        let visits = max(1, keysLeft)
        let sample = min(wanted, visits)
        let total = self.find(key, end, at: self.currentRevision, limit: sample, visits: visits)
        keysLeft -= total == nil ? visits : self.found.count
        guard !self.found.isEmpty else { return 0 }
        let bytes = self.found.reduce(0) { $0 + Int($1.state.rowBytes) }
        return bytes / self.found.count * min(wanted, total ?? self.countLive(key, end))
    }

    /// Collects the keys of a range in `found`, at most `limit` of them, and counts all.
    func find(
        _ key: [UInt8],
        _ end: [UInt8],
        at revision: Int64,
        limit: Int
    ) -> Int {
        guard let total = self.find(key, end, at: revision, limit: limit, visits: Int.max) else {
            preconditionFailure("there are more keys than can be counted")
        }
        return total
    }

    /// Collects and counts keys like the overload above; nil if that would scan more than `visits`
    /// keys.
    private func find(
        _ key: [UInt8],
        _ end: [UInt8],
        at revision: Int64,
        limit: Int,
        visits: Int,
        knownCount: Int? = nil
    ) -> Int? {
        self.found.removeAll(keepingCapacity: true)
        guard !end.isEmpty else {
            if let handle = self.index.keys.find(key.span) { self.take(handle, at: revision) }
            return self.found.count
        }
        guard let (first, last) = self.bounds(key, end) else { return 0 }
        let isCurrent = revision >= self.revisionInTransaction
        var position = first
        var total = 0
        var visitsLeft = visits
        defer { self.counts.scannedKeys &+= visits - visitsLeft }
        while position != last {
            let handle = self.index.keys.handle(at: position)
            if self.found.count < limit {
                self.take(handle, at: revision)
                total = self.found.count
            } else if let knownCount {
                return knownCount
            } else if isCurrent {
                return self.countLive(key, end)
            } else if self.index.state(handle, at: revision) != nil {
                total += 1
            }
            guard visitsLeft > 0 else { return nil }
            visitsLeft -= 1
            self.index.keys.advance(&position)
        }
        return total
    }

    /// The number of keys in a range at a revision; nil if counting would scan more than
    /// `most.keys`.
    private func countKeys(
        _ request: RangeRequest,
        at revision: Int64,
        _ most: RangeLimit
    ) -> Int? {
        if !request.rangeEnd.isEmpty, revision >= self.revisionInTransaction {
            return self.countLive(request.key, request.rangeEnd)
        }
        // A single-key lookup ignores the limit, so 0 works for it too.
        return self.find(
            request.key,
            request.rangeEnd,
            at: revision,
            limit: 0,
            visits: most.keys
        )
    }

    /// The number of current keys in a range; `end` must not be empty.
    private func countLive(_ key: [UInt8], _ end: [UInt8]) -> Int {
        guard Self.isOpen(end) || ByteOrder.precedes(key, end) else { return 0 }
        let below = self.index.keys.countedBelow(key.span)
        if Self.isOpen(end) { return self.index.liveCount - below }
        return self.index.keys.countedBelow(end.span) - below
    }

    private func take(_ handle: UInt32, at revision: Int64) {
        guard let state = self.index.state(handle, at: revision) else { return }
        self.found.append(FoundKey(handle: handle, state: state))
    }

    /// The index positions of `key..<end`; nil for an empty range, and for a single key, whose `end` is empty.
    func bounds(
        _ key: [UInt8],
        _ end: [UInt8]
    ) -> (OrderedIndex.Position, OrderedIndex.Position)? {
        guard Self.isOpen(end) || ByteOrder.precedes(key, end) else { return nil }
        let first = self.index.keys.lowerBound(key.span)
        if Self.isOpen(end) { return (first, self.index.keys.end) }
        return (first, self.index.keys.lowerBound(end.span))
    }

    /// Whether a range end is `\0`, which means all keys from the start key on.
    static func isOpen(_ end: [UInt8]) -> Bool { end.count == 1 && end[0] == 0 }
}

extension RangeRequest {
    /// Whether the request filters by mod revision or create revision.
    public var filters: Bool {
        self.maxModRevision != 0 || self.minModRevision != 0 || self.maxCreateRevision != 0
            || self.minCreateRevision != 0
    }

    func passes(_ state: KeyState) -> Bool {
        let modified = state.modified.main
        if self.maxModRevision != 0, modified > self.maxModRevision { return false }
        if self.minModRevision != 0, modified < self.minModRevision { return false }
        if self.maxCreateRevision != 0, state.created > self.maxCreateRevision { return false }
        return self.minCreateRevision == 0 || state.created >= self.minCreateRevision
    }

    var keyLimit: Int {
        self.limit > 0 && self.limit < Int64(Int32.max) ? Int(self.limit) : Int.max
    }

    /// Whether all keys must be fetched before the limit is applied, for sorting or filtering.
    var mustSeeAll: Bool { self.sortOrder != .none || self.filters }

    /// The sort order, which defaults to ascending for targets other than the key; nil for no
    /// sorting.
    var effectiveOrder: SortOrder? {
        let isUnordered = self.sortTarget != .key && self.sortOrder == .none
        let order = isUnordered ? .ascend : self.sortOrder
        return order == .ascend || order == .descend ? order : nil
    }
}

extension Keyspace {
    /// Sorts `found`, keeping ties in key order; false if the values to compare exceed
    /// `most.bytes`.
    private func sortFound(_ request: RangeRequest, _ most: RangeLimit) -> Bool {
        guard let order = request.effectiveOrder else { return true }
        let isDescending = order == .descend
        switch request.sortTarget {
        case .key:
            if isDescending { self.found.reverse() }
        case .value: return self.sortFoundByValue(isDescending, most)
        default:
            guard let number = request.sortTarget.number else { break }
            // The standard library's sort is stable, though it does not promise it.
            if isDescending {
                self.found.sort { number($1.state) < number($0.state) }
            } else {
                self.found.sort { number($0.state) < number($1.state) }
            }
        }
        return true
    }

    private func sortFoundByValue(_ isDescending: Bool, _ most: RangeLimit) -> Bool {
        var pairs: [(key: FoundKey, value: [UInt8])] = []
        var bytes = 0
        for key in self.found {
            let value = self.keyValue(key.state.modified).value
            bytes += value.count
            self.counts.comparedBytes &+= value.count
            guard bytes <= most.bytes else { return false }
            pairs.append((key, value))
        }
        if isDescending {
            pairs.sort { ByteOrder.precedes($1.value, $0.value) }
        } else {
            pairs.sort { ByteOrder.precedes($0.value, $1.value) }
        }
        self.found = pairs.map(\.key)
        return true
    }
}

extension RangeRequest.SortTarget {
    /// Extracts the numeric field to sort by; nil when sorting by key or value.
    var number: ((KeyState) -> Int64)? {
        switch self {
        case .version: { $0.version }
        case .create: { $0.created }
        case .mod: { $0.modified.main }
        default: nil
        }
    }
}
