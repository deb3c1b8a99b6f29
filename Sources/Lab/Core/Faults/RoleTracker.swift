/// Works out the leader of a system from the roles that its members report, which have no terms.
///
/// Several members may claim to lead. The one that was promoted last counts. A member that starts as a
/// leader, as a deposed one does until it is told, counts only if no other claims the role.
package struct RoleTracker: Sendable {
    package enum Answer: Sendable, Equatable {
        case role(String)
        /// No answer in time.
        case silent
        /// The role command has failed.
        case unknown
        /// No process.
        case down
    }

    /// The pause between two role commands of a member, in nanoseconds.
    package static let pollInterval: Int64 = 200_000_000

    /// The number of leaders so far, in which one that returns with a new process counts again.
    package private(set) var term: UInt64 = 0
    /// The leader is last.
    private var claimants: [String] = []
    /// The members that have had another role since their start.
    private var followers: Set<String> = []
    private var lastLeader: String?

    package init() {}

    package var leader: String? { self.claimants.last }

    package static func isLeader(_ role: String) -> Bool {
        ["leader", "primary", "master"].contains(role.lowercased())
    }

    package mutating func take(_ answer: Answer, from member: String) {
        switch answer {
        case .silent: return
        case .role(let role) where Self.isLeader(role):
            guard !self.claimants.contains(member) else { return }
            self.claimants.insert(
                member,
                at: self.followers.contains(member) ? self.claimants.count : 0
            )
        case .role:
            self.claimants.removeAll { $0 == member }
            self.followers.insert(member)
        case .unknown: self.claimants.removeAll { $0 == member }
        case .down:
            self.claimants.removeAll { $0 == member }
            self.followers.remove(member)
            if self.lastLeader == member { self.lastLeader = nil }
        }
        guard let leader = self.leader, leader != self.lastLeader else { return }
        self.lastLeader = leader
        self.term += 1
    }
}
