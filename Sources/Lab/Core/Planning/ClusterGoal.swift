/// What a command wants of a cluster.
package enum ClusterGoal: Sendable, Hashable {
    /// All members run that can; those that an operator has stopped only with `includingStopped`.
    case startAll(includingStopped: Bool)
    case start([String])
    /// Without consent, the cluster must keep its quorum.
    case stop([String], hasConsent: Bool)
    case stopAll
    /// Each of these members gets a new process, one at a time.
    case restart([String], Downtime)

    /// Whether a restart may interrupt the service.
    package enum Downtime: Sendable {
        /// A member that no cluster of this size can spare is left as it is.
        case never
        /// The user is asked before such a member restarts.
        case afterConsent
        /// Such a member restarts, but not one that is needed because others are down.
        case ifUnavoidable
        /// Neither the quorum nor the release is checked.
        case forced
    }
}
