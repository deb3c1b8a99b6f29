package import Histories

/// The lab's writes, at the very end of a run, to keys on which the workload's last write failed.
///
/// The proof of progress writes only one key, and a shard that refuses writes may still serve the final reads.
extension History {
    package static let retryLabel = "retry"
    /// A fault also fails writes to other shards, but hardly so many more than to the lost one.
    private static let retriedKeysMax = 32

    /// The keys of a system on which no write has succeeded since one of the workload failed, the latest first.
    package var keysToRetry: [Symbol] { self.keys(whoseLastFailed: \.isWrite) }

    /// The same for compare-and-sets, which a shard may refuse while it takes other writes.
    package var keysToCompareAgain: [Symbol] {
        let hasWorked = self.operations.contains { operation in
            self.wrote(operation) && self.valueSteps(of: operation).contains { $0.verb == .cas }
        }
        return hasWorked ? self.keys { $0 == .cas } : []
    }

    /// An attempt on the key that never took a write; the lab tries no other key after that.
    ///
    /// It is the last one through the member that wrote the key last, because the others may only redirect.
    var failedRetry: Operation? {
        let retries = self.operations.filter { self.labLabel(of: $0) == Self.retryLabel }
        guard let last = retries.last, last.outcome != .ok else { return nil }
        let key = self.valueSteps(of: last).first?.key
        func hasKey(_ operation: Operation) -> Bool {
            self.valueSteps(of: operation).contains { $0.key == key }
        }
        let writer = self.operations.last { self.wrote($0) && hasKey($0) }?.member
        return retries.last { $0.member == writer && $0.outcome != .ok && hasKey($0) } ?? last
    }

    private func keys(whoseLastFailed isCounted: (Verb) -> Bool) -> [Symbol] {
        guard !self.hasEtcdAPI, !self.hasOwnWorkload else { return [] }
        var seen: Set<Symbol> = []
        var keys: [Symbol] = []
        for operation in self.operations.reversed() where keys.count < Self.retriedKeysMax {
            let hasFailed =
                operation.outcome != .ok && !self.wasWithheld(operation)
                && operation.process < Self.firstFinalReadProcess
            guard hasFailed || self.wrote(operation) else { continue }
            for step in self.valueSteps(of: operation) where isCounted(step.verb) {
                if seen.insert(step.key).inserted, hasFailed { keys.append(step.key) }
            }
        }
        return keys
    }
}
