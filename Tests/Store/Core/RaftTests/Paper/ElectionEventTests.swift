import Raft
import Testing

@Suite struct ElectionEventTests {
    private typealias Position = ElectionEvent.Position

    private static func preVote(_ term: UInt64) -> ElectionEvent.Round {
        .init(term: term, isPreVote: true)
    }

    private static func vote(_ term: UInt64) -> ElectionEvent.Round {
        .init(term: term, isPreVote: false)
    }

    /// The events of a vote request from member 2, whose log ends at index 2 of term 2.
    private static func events(of node: Member, askedIn term: UInt64) -> [ElectionEvent] {
        _ = node.takeElectionEvents()
        node.hear(Message(type: .vote, to: 1, from: 2, term: term, logTerm: 2, index: 2))
        return node.takeElectionEvents()
    }

    @Test func `a won election is recorded step by step, once`() {
        let node = member(log: [1, 2])
        while node.role == .follower { node.tick() }
        node.hear(Message(type: .preVoteResp, to: 1, from: 3, term: 2, reject: true))
        node.hear(Message(type: .preVoteResp, to: 1, from: 2, term: 3))
        node.hear(Message(type: .voteResp, to: 1, from: 2, term: 3))
        let last = Position(term: 2, index: 2)
        let expected: [ElectionEvent] = [
            .started(Self.preVote(3), .timeout, last: last),
            .received(Self.preVote(3), voter: 3, isGranted: false),
            .received(Self.preVote(3), voter: 2, isGranted: true),
            .decided(Self.preVote(3), isWon: true, grantedBy: [1, 2], refusedBy: [3]),
            .started(Self.vote(3), .preVoteWon, last: last),
            .received(Self.vote(3), voter: 2, isGranted: true),
            .decided(Self.vote(3), isWon: true, grantedBy: [1, 2], refusedBy: []),
        ]
        #expect(node.takeElectionEvents() == expected)
        #expect(!node.hasElectionEvents)
    }

    @Test func `a lost pre-vote names the members that refused`() {
        let node = member(log: [1])
        node.campaign()
        for voter: UInt64 in [2, 3] {
            node.hear(Message(type: .preVoteResp, to: 1, from: voter, term: 1, reject: true))
        }
        #expect(
            node.takeElectionEvents().last
                == .decided(Self.preVote(2), isWon: false, grantedBy: [1], refusedBy: [2, 3])
        )
    }

    @Test func `a granted vote follows the change of term`() {
        let expected: [ElectionEvent] = [
            .termAdvanced(term: 3, sender: 2),
            .granted(Self.vote(3), candidate: 2, last: Position(term: 2, index: 2)),
        ]
        #expect(Self.events(of: member(log: [1, 2]), askedIn: 3) == expected)
    }

    @Test func `each refusal has its reason`() {
        let candidate = Position(term: 2, index: 2)
        let longer = Position(term: 2, index: 3)
        let followers = [2, 3].map { (term: UInt64) in
            let node = member(log: [1, 2])
            node.hear(append([], after: 2, term: 2, from: 3, in: term))
            return node
        }
        let cases: [(Member, ElectionEvent.Refusal)] = [
            (member(log: [1, 2], term: 3, vote: 3), .alreadyVoted(for: 3)),
            (member(log: [1, 2], term: 5), .staleTerm(current: 5)),
            (member(log: [1, 2, 2]), .logBehind(candidate: candidate, own: longer)),
            (
                member(log: [1, 2], adjust: { $0.witnessed = (index: 3, term: 2) }),
                .lacksApplied(candidate: candidate, applied: longer)
            ),
            (followers[0], .leaderActive(3)),
            (followers[1], .leaderActive(3)),
        ]
        for (node, refusal) in cases {
            let event = Self.events(of: node, askedIn: 3).last
            #expect(event == .refused(Self.vote(3), candidate: 2, refusal))
        }
    }

    @Test func `a leader records nothing until it loses its quorum`() {
        let node = leader()
        _ = node.takeElectionEvents()
        while node.role == .leader { node.tick() }
        #expect(node.takeElectionEvents() == [.quorumLost(term: 1)])
    }
}
