package import Histories

/// The errors that the workloads provoke in a healthy cluster.
package struct ExpectedErrors: Sendable {
    /// For each label, the kinds of request that it can answer.
    private let kinds: [[OperationKind]]

    package init(in history: History) {
        let changesPermissions = !history.accessChanges.isEmpty
        self.kinds = history.errorKinds.map { error in
            switch error {
            case .absentRight: [.access]
            case .conflict, .api: [.transaction]
            case .aborted: [.values]
            case .oldAuthRevision where changesPermissions:
                [.transaction, .compaction, .lease, .access]
            case .store(.compacted), .store(.futureRevision): [.transaction, .compaction, .lock]
            case .store(.leaseNotFound): [.transaction, .lease, .lock]
            case .store(.leaseExists): [.lease]
            case .expiredSession, .store(.notLeader), .store(.noLeader): [.lock]
            default: []
            }
        }
    }

    /// Whether an operation's error is an answer, and not a failure.
    package func answers(_ operation: Operation) -> Bool {
        self.kinds[Int(operation.error)].contains(operation.kind)
    }
}
