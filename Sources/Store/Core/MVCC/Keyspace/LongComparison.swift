import EtcdAPI
import StoreBasics

/// The compares of a read-only transaction, evaluated in bounded steps at the revision of its start.
public struct LongComparison: Sendable {
    let request: TxnRequest
    let header: ResponseHeader
    let revision: Int64
    /// As of its start, because the branch is not known yet, and may read any revision from here on.
    let compactRevision: Int64
    /// The results so far, in the order of evaluation.
    var results: [Bool] = []
    /// The key at which the current compare resumes, and whether its range had a key before that one.
    var next: [UInt8]?
    var hasMatched = false
}

extension Keyspace {
    /// Evaluates compares within `limit`; returns each transaction's outcome once all are known.
    func compareStep(_ comparison: inout LongComparison, limit: RangeLimit) -> [Bool]? {
        var (path, number, budget) = ([Bool](), 0, limit)
        let request = comparison.request
        let isDecided = Self.decide(request, &path) { compare in
            if number == comparison.results.count {
                guard let result = self.evaluate(compare, &comparison, &budget) else { return nil }
                comparison.results.append(result)
                (comparison.next, comparison.hasMatched) = (nil, false)
            }
            number += 1
            return comparison.results[number - 1]
        }
        self.counts.scannedKeys &+= limit.keys - budget.keys
        self.counts.comparedBytes &+= limit.bytes - budget.bytes
        return isDecided ? path : nil
    }

    /// Whether a compare holds; nil if the budget is spent first.
    private func evaluate(
        _ compare: Compare,
        _ comparison: inout LongComparison,
        _ budget: inout RangeLimit
    ) -> Bool? {
        let end = compare.rangeEnd.isEmpty ? compare.key + [0] : compare.rangeEnd
        guard let (first, last) = self.bounds(comparison.next ?? compare.key, end) else {
            return Self.holdsWithoutKeys(compare)
        }
        var position = first
        while position != last {
            let handle = self.index.keys.handle(at: position)
            guard budget.keys > 0, budget.bytes > 0 else {
                comparison.next = self.index.keys.key(handle)
                return nil
            }
            budget.keys -= 1
            if let state = self.index.state(handle, at: comparison.revision) {
                let row = self.row(FoundKey(handle: handle, state: state), for: compare)
                budget.bytes -= row.value.count
                guard Self.holds(compare, row) else { return false }
                comparison.hasMatched = true
            }
            self.index.keys.advance(&position)
        }
        return comparison.hasMatched || Self.holdsWithoutKeys(compare)
    }
}
