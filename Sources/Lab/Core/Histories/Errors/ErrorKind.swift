/// The meaning of an error in a history, which is derived once, when its text is recorded or read.
package enum ErrorKind: Hashable, Sendable {
    case noError
    /// Any text without a meaning to the lab, such as that of a client program.
    case other
    /// The lab itself refused the request.
    case notSent
    /// A transaction was aborted because of another.
    case aborted

    case store(StoreError)
    case api(APIRefusal)
    /// See `History.conflict`.
    case conflict
    /// The role or permission that was to be taken away is not there.
    case absentRight
    case permissionDenied, oldAuthRevision, expiredSession
    case noSpace, corruptCluster, expiredCertificate

    /// There was no connection, or the member sent its client elsewhere.
    case refused
    /// The member lost its leader or stopped.
    case interrupted
    case clientTimeout, timeoutBeforeCommit, simulatedTimeout
    /// The server gave up before it had proposed the request.
    case unproposed
    case serverTimeout

    private static let wholeTexts: [String: ErrorKind] = [
        History.conflict: .conflict,
        "unavailable": .refused, "no connection": .refused, History.redirected: .refused,
        "etcdserver: leader changed": .interrupted, "etcdserver: no leader": .interrupted,
        "etcdserver: server stopped": .interrupted,
        "deadlineExceeded": .clientTimeout, History.timeoutBeforeCommit: .timeoutBeforeCommit,
        "deadline exceeded": .simulatedTimeout, "context deadline exceeded": .unproposed,
    ]

    private static let endings: KeyValuePairs<String, ErrorKind> = [
        "permission denied": .permissionDenied, "revision of auth store is old": .oldAuthRevision,
        "session is expired": .expiredSession,
    ]

    private static let parts: KeyValuePairs<String, ErrorKind> = [
        "database space exceeded": .noSpace, "corrupt cluster": .corruptCluster,
        "certificate has expired": .expiredCertificate,
    ]

    /// Only etcd's texts are an API; of other errors, only the two reserved prefixes have a meaning.
    package init(_ text: String, isOfEtcdAPI: Bool) {
        if text.isEmpty {
            self = .noError
        } else if text.hasPrefix(History.notSent) {
            self = .notSent
        } else if text.hasPrefix(History.aborted) {
            self = .aborted
        } else {
            self = isOfEtcdAPI ? Self.ofEtcdAPI(text) : .other
        }
    }

    private static func ofEtcdAPI(_ text: String) -> ErrorKind {
        if let kind = self.wholeTexts[text] { return kind }
        if let refusal = APIRefusal(rawValue: text) { return .api(refusal) }
        if text.hasPrefix("etcdserver: request timed out") { return .serverTimeout }
        if AccessChange.isAbsence(text) { return .absentRight }
        if let error = StoreError.allCases.first(where: { text.contains($0.rawValue) }) {
            return .store(error)
        }
        if let ending = self.endings.first(where: { text.hasSuffix($0.key) }) {
            return ending.value
        }
        return self.parts.first { text.contains($0.key) }?.value ?? .other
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
    /// The start of the error of a request that the lab itself refused.
    package static let notSent = "not sent: "

    package func errorKind(of operation: Operation) -> ErrorKind {
        self.errorKinds[Int(operation.error)]
    }
}
