package import Histories

extension History {
    /// The requests that failed with such an error, in order of invocation.
    var rejections: [(id: OperationID, error: StoreError)] {
        self.operations.enumerated().compactMap { id, operation in
            guard operation.outcome == .fail, case .store(let error) = self.errorKind(of: operation)
            else { return nil }
            return (id, error)
        }
    }

    /// The revision of a compaction, or the revisions that either branch of a request reads at.
    package func requestedRevisions(of operation: Operation) -> [Int64] {
        if operation.kind == .compaction { return [operation.argument] }
        return [operation.success, operation.failure].joined().compactMap { position in
            guard case .range(let range) = self.steps[position], range.revision != 0 else {
                return nil
            }
            return range.revision
        }
    }

    /// The leases that a request uses, in either branch.
    func requestedLeases(of operation: Operation) -> Set<Int64> {
        var leases: Set = [
            self.leaseCall(of: operation)?.request.id ?? self.lockCall(of: operation)?.lease ?? 0
        ]
        for position in [operation.success, operation.failure].joined() {
            if case .put(_, _, let lease, _) = self.steps[position] { leases.insert(lease) }
        }
        return leases.subtracting([0])
    }
}
