/// Works out the leader of a system from the roles that its members report.
///
/// Several members may claim to lead. The one with the highest term counts, and without terms the one that
/// was promoted last. A member that restarts as a leader, as a deposed one does until it is told, then counts
/// only if no other claimant answers.
package struct RoleTracker: Sendable {
    package enum Answer: Sendable, Equatable {
        case role(String, term: Int64? = nil)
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

    /// The number of leaders so far, in which one that returns with a new process or term counts again.
    package private(set) var term: UInt64 = 0
    /// The earliest time at which the last change can have happened: the start of the poll before it.
    package private(set) var changedAfter: Int64?
    /// Whether the last leader counted without a promotion: it restarted with the role, or had an older claim.
    package private(set) var mayBeStale = false
    /// The leader is last.
    private var claimants: [String] = []
    /// The members that have had no other role since a restart or an outdated claim, with their failed role commands.
    private var restarted: [String: Int] = [:]
    private var silent: Set<String> = []
    /// The start of each member's last poll that had an answer.
    private var lastPolls: [String: Int64] = [:]
    /// False for a command that fails on followers, as the health check of a primary does.
    private var printsOtherRoles = false
    private var hasFailedBesideLeader = false
    private var lastLeader: String?
    private var lastSystemTerm: Int64?
    /// The term of each member's latest claim.
    private var systemTerms: [String: Int64] = [:]
    private var highestSystemTerm = Int64.min

    package init() {}

    package var leader: String? { self.claimants.last }
    /// The term that the leader has reported.
    package var systemTerm: Int64? { self.leader.flatMap { self.systemTerms[$0] } }

    /// Whether a failed role command is this system's way to say "follower".
    package var failsOnFollowers: Bool { self.hasFailedBesideLeader && !self.printsOtherRoles }

    package static func isLeader(_ role: String) -> Bool {
        ["leader", "primary", "master"].contains(role.lowercased())
    }

    /// `start` is the start of the poll, or nil for a fact from another source.
    package mutating func take(_ answer: Answer, from member: String, askedAt start: Int64? = nil) {
        let before = (leader: self.leader, term: self.systemTerm)
        switch answer {
        case .silent:
            self.silent.insert(member)
            return
        case .role(let role, let term) where Self.isLeader(role):
            self.addClaimant(member)
            if let term { self.placeClaimant(member, term: term) }
        case .role:
            self.claimants.removeAll { $0 == member }
            self.restarted[member] = nil
            self.printsOtherRoles = true
        case .unknown where member == self.leader && !self.failsOnFollowers:
            // The member may still lead, as one that misses a poll may.
            self.silent.insert(member)
            return
        case .unknown:
            if self.leader != nil { self.hasFailedBesideLeader = true }
            // A deposed leader that claims the role again has not been promoted.
            if self.claimants.contains(member), !self.failsOnFollowers {
                self.restarted[member] = 0
            }
            self.claimants.removeAll { $0 == member }
            self.restarted[member]? += 1
        case .down:
            self.claimants.removeAll { $0 == member }
            // Before the first leader, no member can have been deposed.
            if self.term > 0 { self.restarted[member] = 0 }
            if self.lastLeader == member { self.lastLeader = nil }
        }
        self.silent.remove(member)
        if self.leader != before.leader || self.systemTerm != before.term {
            self.changedAfter = self.lastPolls[member]
        }
        // A member whose role command fails may be leading already.
        let isKnown = answer != .unknown || self.failsOnFollowers
        if let start, isKnown { self.lastPolls[member] = start }
        guard let leader = self.leader else { return }
        let term = self.systemTerm
        let isReelected = term != nil && self.lastSystemTerm != nil && term != self.lastSystemTerm
        guard leader != self.lastLeader || isReelected else {
            self.lastSystemTerm = term ?? self.lastSystemTerm
            return
        }
        self.lastLeader = leader
        self.lastSystemTerm = term
        self.term += 1
        if let term, term != self.highestSystemTerm {
            self.mayBeStale = term < self.highestSystemTerm
            self.highestSystemTerm = max(term, self.highestSystemTerm)
        } else {
            self.mayBeStale = leader != member || !self.hasFollowed(leader)
        }
    }

    /// Orders the claimants by their terms if all have one; equal terms keep their order.
    private mutating func placeClaimant(_ member: String, term: Int64) {
        self.systemTerms[member] = term
        let terms = self.claimants.compactMap { self.systemTerms[$0] }
        guard terms.count == self.claimants.count else { return }
        self.claimants = zip(terms, self.claimants).sorted { $0.0 < $1.0 }.map(\.1)
    }

    private mutating func addClaimant(_ member: String) {
        guard !self.claimants.contains(member) else { return }
        self.systemTerms[member] = nil
        let counts = self.hasFollowed(member) || self.silent.isSuperset(of: self.claimants)
        self.claimants.insert(member, at: counts ? self.claimants.count : 0)
    }

    private func hasFollowed(_ member: String) -> Bool {
        guard let failures = self.restarted[member] else { return true }
        return !self.printsOtherRoles && failures > Self.startFailuresMax
    }
}
