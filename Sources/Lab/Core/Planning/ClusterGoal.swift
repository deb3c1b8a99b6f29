/// What a command wants of a cluster.
package enum ClusterGoal: Codable, Sendable, Hashable {
    /// All members run that can; those that an operator has stopped only with `includingStopped`.
    case startAll(includingStopped: Bool)
    case start([String])
    /// Without consent, the cluster must keep its quorum.
    case stop([String], hasConsent: Bool)
    case stopAll
    /// Each of these members gets a new process, one at a time, as for new settings, releases or units.
    case restart([String], Downtime)
    /// The same in the given order and whatever happens to the quorum, as in a lab cluster.
    case restartUnchecked([String])
    /// Unless it is forced, the cluster must keep its quorum.
    case changeMembers(MembershipChange, isForced: Bool)
    /// Only if it is forced may it leave out lost hosts, or give up a quorum or a newer log.
    case restore(RestoreSource, isForced: Bool)

    /// Whether a restart may interrupt the service.
    package enum Downtime: String, Codable, Sendable {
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

package enum MembershipChange: Codable, Sendable, Hashable {
    case add(String, isLearner: Bool)
    case promote(String)
    case remove(String)
    case replace(String)

    package var member: String {
        switch self {
        case .add(let name, _), .promote(let name), .remove(let name), .replace(let name): name
        }
    }
}

/// The data from which all members start again as a new cluster.
package enum RestoreSource: Codable, Sendable, Hashable {
    case backup
    /// The newest log of these members, in place of a quorum that is lost.
    case survivors([String])
    /// The newest log of all members that have their data, even if they have a quorum.
    case allMembers
}
