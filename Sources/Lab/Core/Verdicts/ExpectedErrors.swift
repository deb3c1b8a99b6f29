import Checkers
package import Histories

/// The errors that the workloads provoke in a healthy cluster.
struct ExpectedErrors: Sendable {
    /// For each label, the kinds of request that it can answer.
    private let kinds: [[OperationKind]]

    init(in history: History) {
        let changesPermissions = !history.accessChanges.isEmpty
        self.kinds = history.labels.map { text in
            if AccessChange.isAbsence(text) { return [.access] }
            if text == History.conflict { return [.transaction] }
            if APIRefusal(rawValue: text) != nil { return [.transaction] }
            if text.hasPrefix(History.aborted) { return [.values] }
            if text.hasSuffix("session is expired") { return [.lock] }
            if text.hasSuffix("revision of auth store is old"), changesPermissions {
                return [.transaction, .compaction, .lease, .access]
            }
            return switch StoreError.allCases.first(where: { text.hasSuffix($0.rawValue) }) {
            case .compacted, .futureRevision: [.transaction, .compaction, .lock]
            case .leaseNotFound: [.transaction, .lease, .lock]
            case .leaseExists: [.lease]
            case .notLeader, .noLeader: [.lock]
            case nil: []
            }
        }
    }

    /// Whether an operation's error is an answer, and not a failure.
    func answers(_ operation: Operation) -> Bool {
        self.kinds[Int(operation.error)].contains(operation.kind)
    }
}

extension History {
    /// The start of the error of a transaction that was aborted because of another.
    package static let aborted = "aborted by a conflict"
    /// The error of a transaction whose read timed out, so that its commit was never sent.
    package static let timeoutBeforeCommit = "timeout before the commit"
    /// The error of a write that an apiserver refused for its `resourceVersion`, if the object could not be read afterwards.
    package static let conflict = "HTTP 409 Conflict"
    /// The error with which `ternd --redirect-without-leader` sends a client to another member.
    package static let redirected = "there is no connection available"
}
