import Faults
import Platform

/// What one member said about itself when it was last asked.
package struct MemberObservation: Codable, Hashable, Sendable {
    /// When the answer came, or was given up; monotonic nanoseconds.
    package var time: Int64
    package var member: String
    package var isReachable: Bool
    /// Why it did not, in words.
    package var problem: String?
    /// Whether the member's port is closed, which means that it is down and not just slow.
    package var isRefused = false
    /// The cluster that it last answered for; nil when it never answered.
    package var clusterID: UInt64?
    package var memberID: UInt64 = 0
    /// The ID of the leader that it reports; 0 if it has none.
    package var leaderID: UInt64 = 0
    package var term: UInt64 = 0
    package var revision: Int64 = 0
    /// The last index of the log it knows of.
    package var raftIndex: UInt64 = 0
    package var appliedIndex: UInt64 = 0
    package var databaseBytes: Int64 = 0
    package var version = ""
    /// The active alarms, such as `NOSPACE`; nil if there are none.
    package var alarms: [String]?
    /// The reported role of a system's member.
    package var role: String?
    /// The term that came with that role.
    package var systemTerm: Int64?
    /// The process of a system's member, which reveals a restart between two polls.
    var process: Int32?
    /// The digest that came with its role.
    var digest: StateDigest?
    /// The malformed answer that came in place of its role, as a sentence without its first word, "the".
    package var clientDefect: String?

    package static func unreachable(
        _ member: String,
        _ problem: String,
        isRefused: Bool
    ) -> MemberObservation {
        var observation = MemberObservation(member: member, isReachable: false)
        observation.problem = problem
        observation.isRefused = isRefused
        return observation
    }

    /// An observation made now, with nothing in it yet.
    package init(member: String, isReachable: Bool) {
        self.time = MonotonicClock.now()
        self.member = member
        self.isReachable = isReachable
    }

    /// What it says about a claim to lead, if it comes from a store with etcd's API.
    var storeClaim: ClaimTracker.Answer {
        guard self.isReachable else { return self.isRefused ? .down : .failed }
        return self.claimsToLead ? .leads(term: Int64(clamping: self.term)) : .follows
    }

    /// The same for a member of a service whose roles that tracker follows.
    func systemClaim(among roles: RoleTracker) -> ClaimTracker.Answer {
        guard self.isReachable else { return self.isRefused ? .down : .failed }
        guard let role = self.role else { return roles.failsOnFollowers ? .follows : .failed }
        return RoleTracker.isLeader(role) ? .leads(term: self.systemTerm) : .follows
    }
}
