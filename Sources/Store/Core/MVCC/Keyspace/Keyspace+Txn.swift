public import Basics
public import EtcdAPI
import StoreBasics

#if PlantedBugs
import PlantedBugs
#endif

/// Transactions.
///
/// All compares, including nested ones, are evaluated and all operations are validated before the
/// first write. Nothing can fail after that, so a transaction is rejected as a whole, and
/// identically on every member (cf. etcd #18667).
extension Keyspace {
    /// Applies a transaction.
    ///
    /// - Throws: The first validation error. The store is then unchanged.
    public func txn(
        _ request: TxnRequest,
        header: ResponseHeader,
        into writer: inout WireWriter
    ) throws(EtcdError) {
        var path: [Bool] = []
        Self.decide(request, &path) { self.holds($0) }
        #if PlantedBugs
        if PlantedBug.transactionHalfApplied.isAlive {
            return try self.halfApply(request, path, header: header, into: &writer)
        }
        #endif
        var check = TxnCheck()
        var step = 0
        // Validate all puts before any range, to return the same error as etcd.
        try self.checkPuts(request, path, &step, &check)
        step = 0
        try Self.checkRanges(request, path, &step, within: self.readableRevisions)
        let before = self.counts.operations
        var body = WireWriter()
        step = 0
        self.transact { self.apply(request, path, &step, header: header, into: &body) }
        if self.counts.operations &- before > 1 { self.counts.transactions &+= 1 }
        Self.write(header, at: self.currentRevision, into: &writer)
        writer.raw(body.bytes.span)
    }

    /// Serves a read-only transaction that fits within `limit`, and returns nil.
    ///
    /// For a larger one, it appends nothing and returns a `LongRead` to continue with `readStep`.
    ///
    /// - Throws: `compacted` or `futureRev` when a revision cannot be read.
    public func txn(
        reading request: TxnRequest,
        header: ResponseHeader,
        limit: RangeLimit,
        into writer: inout WireWriter
    ) throws(EtcdError) -> LongRead? {
        var comparison = LongComparison(
            request: request,
            header: header,
            revision: self.currentRevision,
            compactRevision: self.compactRevision
        )
        guard let path = self.compareStep(&comparison, limit: limit) else {
            return .comparison(comparison)
        }
        let (shape, ranges) = try self.branches(path, of: comparison)
        let start = writer.bytes.count
        Self.write(header, at: self.currentRevision, into: &writer)
        let inner = ResponseHeader()
        var isShort = true
        shape.write(to: &writer) { place, writer in
            isShort =
                isShort && writer.bytes.count - start <= limit.bytes
                && self.answer(
                    ranges[place],
                    at: ranges[place].revision,
                    inner,
                    limit,
                    into: &writer
                )
        }
        guard !isShort else { return nil }
        writer.removeAll(from: start)
        return .txn(self.longTxn(shape, ranges, after: comparison))
    }

    /// Validates and counts the ranges in the chosen branches, and gives each its revision.
    func branches(
        _ path: [Bool],
        of comparison: LongComparison
    ) throws(EtcdError) -> (shape: TxnShape, ranges: [RangeRequest]) {
        var step = 0
        try Self.checkRanges(
            comparison.request,
            path,
            &step,
            within: (comparison.compactRevision, comparison.revision)
        )
        var ranges: [RangeRequest] = []
        step = 0
        let shape = TxnShape(comparison.request, path, &step, &ranges)
        self.counts.ranges &+= ranges.count
        if ranges.count > 1 { self.counts.transactions &+= 1 }
        for place in ranges.indices where ranges[place].revision <= 0 {
            ranges[place].revision = comparison.revision
        }
        return (shape, ranges)
    }

    func longTxn(
        _ shape: TxnShape,
        _ ranges: [RangeRequest],
        after comparison: LongComparison
    ) -> LongTxn {
        var header = WireWriter()
        Self.write(comparison.header, at: comparison.revision, into: &header)
        let longRanges = ranges.map {
            self.longRange($0, at: $0.revision, current: comparison.revision, ResponseHeader())
        }
        return LongTxn(header: header.bytes, shape: shape, ranges: longRanges)
    }

    /// Appends each transaction's outcome to `path`, depth first; false as soon as `holds` gives nil.
    @discardableResult
    static func decide(
        _ request: TxnRequest,
        _ path: inout [Bool],
        holds: (Compare) -> Bool?
    ) -> Bool {
        var succeeds = true
        for compare in request.compare where succeeds {
            guard let result = holds(compare) else { return false }
            succeeds = result
        }
        path.append(succeeds)
        for operation in succeeds ? request.success : request.failure {
            guard case .requestTxn(let nested)? = operation.request else { continue }
            guard Self.decide(nested, &path, holds: holds) else { return false }
        }
        return true
    }

    private var readableRevisions: (first: Int64, last: Int64) {
        (self.compactRevision, self.currentRevision)
    }

    private func checkPuts(
        _ request: TxnRequest,
        _ path: [Bool],
        _ step: inout Int,
        _ check: inout TxnCheck
    ) throws(EtcdError) {
        let operations = path[step] ? request.success : request.failure
        step += 1
        for operation in operations {
            switch operation.request {
            case .requestPut(let put)?:
                try self.check(put, lives: check.lives(put.key))
                check.put(put.key)
            case .requestDeleteRange(let deletion)?: check.delete(deletion.key, deletion.rangeEnd)
            case .requestTxn(let nested)?: try self.checkPuts(nested, path, &step, &check)
            case .requestRange?, nil: break
            }
        }
    }

    private static func checkRanges(
        _ request: TxnRequest,
        _ path: [Bool],
        _ step: inout Int,
        within readable: (first: Int64, last: Int64)
    ) throws(EtcdError) {
        let operations = path[step] ? request.success : request.failure
        step += 1
        for operation in operations {
            switch operation.request {
            case .requestRange(let range)? where range.revision != 0:
                if range.revision > readable.last { throw .futureRev }
                if range.revision < readable.first { throw .compacted }
            case .requestTxn(let nested)?:
                try Self.checkRanges(nested, path, &step, within: readable)
            default: break
            }
        }
    }

    /// Executes the chosen branch and appends the response without its header, whose revision is
    /// not known yet.
    private func apply(
        _ request: TxnRequest,
        _ path: [Bool],
        _ step: inout Int,
        header: ResponseHeader,
        into writer: inout WireWriter
    ) {
        let succeeded = path[step]
        step += 1
        writer.bool(2, succeeded)
        for operation in succeeded ? request.success : request.failure {
            writer.nested(3) { writer in
                self.apply(operation, path, &step, header: header, into: &writer)
            }
        }
    }

    private func apply(
        _ operation: RequestOp,
        _ path: [Bool],
        _ step: inout Int,
        header: ResponseHeader,
        into writer: inout WireWriter
    ) {
        // The header of an inner response carries only the revision; that of a nested transaction
        // is empty.
        let inner = ResponseHeader()
        switch operation.request {
        case .requestRange(let range)?:
            writer.nested(1) { writer in
                do throws(EtcdError) {
                    try self.range(range, header: inner, into: &writer)
                } catch {
                    preconditionFailure("a range that was checked cannot be read: \(error)")
                }
            }
        case .requestPut(let put)?:
            writer.nested(2) { self.apply(put, header: inner, into: &$0) }
        case .requestDeleteRange(let deletion)?:
            writer.nested(3) { self.apply(deletion, header: inner, into: &$0) }
        case .requestTxn(let nested)?:
            writer.nested(4) { writer in
                writer.message(1, inner)
                self.apply(nested, path, &step, header: header, into: &writer)
            }
        case nil: break
        }
    }
}

#if PlantedBugs

extension Keyspace {
    /// Applies the operations before the first invalid one, which breaks atomicity on purpose.
    private func halfApply(
        _ request: TxnRequest,
        _ path: [Bool],
        header: ResponseHeader,
        into writer: inout WireWriter
    ) throws(EtcdError) {
        var body = WireWriter()
        body.bool(2, path[0])
        var failure: EtcdError?
        var step = 1
        self.transact {
            for operation in path[0] ? request.success : request.failure {
                failure = self.refusal(operation, path, step)
                guard failure == nil else { return }
                body.nested(3) { writer in
                    self.apply(operation, path, &step, header: header, into: &writer)
                }
            }
        }
        if let failure { throw failure }
        Self.write(header, at: self.currentRevision, into: &writer)
        writer.raw(body.bytes.span)
    }

    /// Validates one operation against the store's current state, and returns its error, if any.
    private func refusal(_ operation: RequestOp, _ path: [Bool], _ step: Int) -> EtcdError? {
        let request = TxnRequest(success: [operation])
        var check = TxnCheck()
        do throws(EtcdError) {
            var first = 0
            let inner = [true] + path[step...]
            try self.checkPuts(request, inner, &first, &check)
            first = 0
            try Self.checkRanges(request, inner, &first, within: self.readableRevisions)
            return nil
        } catch {
            return error
        }
    }
}

#endif
