package import Histories

/// The errors of etcd's API that describe the store's state.
///
/// Their texts are part of the API: etcd's own client recognizes errors by them.
package enum StoreError: String, CaseIterable, Sendable {
    case compacted = "required revision has been compacted"
    case futureRevision = "required revision is a future revision"
    case leaseNotFound = "requested lease not found"
    case leaseExists = "lease already exists"
    case notLeader = "election: not leader"
    case noLeader = "election: no leader"
}

extension History {
    /// The requests that failed with such an error, in order of invocation.
    var rejections: [(id: OperationID, error: StoreError)] {
        let errors = self.labels.map { text in
            StoreError.allCases.first { text.contains($0.rawValue) }
        }
        return self.operations.enumerated().compactMap { id, operation in
            operation.outcome == .fail ? errors[Int(operation.error)].map { (id, $0) } : nil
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
