/// Works out the cluster's leader from its members' answers to status requests.
///
/// Raft has at most one leader a term, so only the highest term with a known leader counts. A claim
/// about an older term is no evidence, and neither is the higher term of a candidate.
public struct LeaderTracker: Sendable {
    public enum Answer: Hashable, Sendable {
        /// The member's term, and the leader that it follows, if any.
        case status(leader: String?, term: UInt64)
        /// No answer in time: the process may be frozen, slow or starting.
        case silent
        /// No process listens.
        case down
    }

    /// How often the lab asks each member, in nanoseconds.
    public static let pollInterval: Int64 = 50_000_000

    private var members: [String]
    /// Each member's last answer since the newest election; nil when it is unknown.
    private var answers: [Answer?]
    /// The members that have named the winner of the newest election, or were down since.
    private var informed: Set<String> = []
    /// The winner of the newest election.
    private var elected: (member: String, term: UInt64)?

    public init(members: [String]) {
        self.members = members
        self.answers = members.map { _ in nil }
    }

    /// Adopts a changed roster.
    ///
    /// A leader that was removed no longer leads.
    public mutating func follow(_ members: [String]) {
        let known = Dictionary(uniqueKeysWithValues: zip(self.members, self.answers))
        self.answers = members.map { known[$0] ?? nil }
        self.members = members
    }

    /// The winner of the newest election while it still leads.
    ///
    /// It has stopped leading when it is down or says so, or when a member has left it and the others that
    /// answer are no majority. A silent leader may still answer.
    public var leader: String? {
        guard let leader = self.elected?.member, self.members.contains(leader) else { return nil }
        var (absent, deserted) = (0, 0)
        for (member, answer) in zip(self.members, self.answers) {
            switch answer {
            case .status(leader, _), nil: continue
            case .silent where member == leader: continue
            // A voter names no leader until the winner's first message arrives.
            case .status(nil, self.elected?.term)
            where member != leader && !self.informed.contains(member):
                continue
            case .status: deserted += 1
            case .down, .silent: absent += 1
            }
            if member == leader { return nil }
        }
        let hasMajority = (self.members.count - absent - deserted) * 2 > self.members.count
        return deserted == 0 || hasMajority ? leader : nil
    }

    /// The leader's term; without a leader, the highest term of any member.
    public var term: UInt64 {
        let elected = self.elected?.term ?? 0
        return self.leader == nil ? max(elected, self.highestTerm) : elected
    }

    private var highestTerm: UInt64 {
        self.answers.map { if case .status(_, let term) = $0 { term } else { 0 } }.max() ?? 0
    }

    public mutating func take(_ answer: Answer, from member: String) {
        guard let index = self.members.firstIndex(of: member) else { return }
        // A member that was down and is silent is starting: it has not got its role back.
        if answer == .silent, self.answers[index] == .down || member == self.elected?.member {
            return
        }
        self.answers[index] = answer
        if answer == .down || answer == self.followingAnswer { self.informed.insert(member) }
        guard case .status(let leader?, let term) = answer,
            term > self.elected?.term ?? 0 || self.isRestored(leader: leader, term: term)
        else { return }
        self.elected = (leader, term)
        // Earlier answers predate the election.
        self.answers = self.answers.map { $0 == answer || $0 == .down ? $0 : nil }
        self.informed = Set(zip(self.members, self.answers).filter { $1 != nil }.map(\.0))
    }

    private var followingAnswer: Answer? {
        self.elected.map { .status(leader: $0.member, term: $0.term) }
    }

    /// Whether the terms have started over, as after a restore from a backup: a majority agrees on a
    /// leader, and no member remembers the newest election.
    private func isRestored(leader: String, term: UInt64) -> Bool {
        guard let elected = self.elected else { return false }
        let isForgotten =
            self.highestTerm < elected.term || term == elected.term && leader != elected.member
        let followers = self.answers.count { $0 == .status(leader: leader, term: term) }
        return isForgotten && followers * 2 > self.members.count
    }
}
