/// Works out the leader of a system from the roles that its members report, which have no terms.
///
/// Several members may claim to lead. The one that was promoted last counts. A member that restarts as a
/// leader, as a deposed one does until it is told, counts only if no other claimant answers.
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
    /// The number of failed role commands that a member's start explains.
    private static let startFailuresMax = 5

    /// The number of leaders so far, in which one that returns with a new process counts again.
    package private(set) var term: UInt64 = 0
    /// The earliest time at which the last change can have happened: the start of the poll before it.
    package private(set) var changedAfter: Int64?
    /// Whether the last leader counted without a promotion: it restarted with the role, or had an older claim.
    package private(set) var mayBeStale = false
    /// The leader is last.
    private var claimants: [String] = []
    /// The members that have had no other role since a restart, with their failed role commands.
    private var restarted: [String: Int] = [:]
    private var silent: Set<String> = []
    /// The start of each member's last poll that had an answer.
    private var lastPolls: [String: Int64] = [:]
    /// False for a command that fails on followers, as the health check of a primary does.
    private var printsOtherRoles = false
    private var lastLeader: String?

    package init() {}

    package var leader: String? { self.claimants.last }

    package static func isLeader(_ role: String) -> Bool {
        ["leader", "primary", "master"].contains(role.lowercased())
    }

    /// `start` is the start of the poll, or nil for a fact from another source.
    package mutating func take(_ answer: Answer, from member: String, askedAt start: Int64? = nil) {
        let before = self.leader
        switch answer {
        case .silent:
            self.silent.insert(member)
            return
        case .role(let role) where Self.isLeader(role): self.addClaimant(member)
        case .role:
            self.claimants.removeAll { $0 == member }
            self.restarted[member] = nil
            self.printsOtherRoles = true
        case .unknown:
            self.claimants.removeAll { $0 == member }
            self.restarted[member]? += 1
        case .down:
            self.claimants.removeAll { $0 == member }
            // Before the first leader, no member can have been deposed.
            if self.term > 0 { self.restarted[member] = 0 }
            if self.lastLeader == member { self.lastLeader = nil }
        }
        self.silent.remove(member)
        if self.leader != before { self.changedAfter = self.lastPolls[member] }
        if let start { self.lastPolls[member] = start }
        guard let leader = self.leader, leader != self.lastLeader else { return }
        self.lastLeader = leader
        self.term += 1
        self.mayBeStale = leader != member || !self.hasFollowed(leader)
    }

    private mutating func addClaimant(_ member: String) {
        guard !self.claimants.contains(member) else { return }
        let counts = self.hasFollowed(member) || self.silent.isSuperset(of: self.claimants)
        self.claimants.insert(member, at: counts ? self.claimants.count : 0)
    }

    private func hasFollowed(_ member: String) -> Bool {
        guard let failures = self.restarted[member] else { return true }
        return !self.printsOtherRoles && failures > Self.startFailuresMax
    }
}
