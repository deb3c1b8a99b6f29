import Basics
import Raft
import Testing

/// The leader, member 3, is gone just after a membership change whose commit only some members know.
@Suite struct MissedCommitTests {
    private let promotion = ConfChange(type: .addNode, nodeID: 4)
    private let removal = ConfChange(type: .removeNode, nodeID: 4)

    /// Gives a member the change as its first entry, and so many more entries.
    private func replicate(_ change: ConfChange, to node: Member, more: Int = 0, commit: UInt64) {
        let terms = [UInt64](repeating: 1, count: 1 + more)
        var message = append(terms, after: 0, term: 0, from: 3, in: 1, commit: commit, to: node.id)
        message.entries[0] = Entry(type: .confChange, term: 1, index: 1, data: change.encode())
        node.hear(message)
    }

    private func leaders(among nodes: [Member]) -> [UInt64] {
        for _ in 0..<400 {
            for node in nodes { node.tick() }
            var messages = nodes.flatMap { $0.work() }
            while !messages.isEmpty {
                messages = messages.flatMap { message in
                    nodes.first { $0.id == message.to }?.hear(message) ?? []
                }
            }
        }
        return nodes.filter { $0.role == .leader }.map(\.id)
    }

    @Test func `a voter that missed the commit of a removal is elected`() {
        let nodes = [1, 2].map { member($0, voters: [1, 2, 3, 4]) }
        self.replicate(self.removal, to: nodes[0], more: 1, commit: 0)
        self.replicate(self.removal, to: nodes[1], commit: 1)
        #expect(self.leaders(among: nodes) == [1])
        #expect(nodes[0].configuration.allVoters == [1, 2, 3])
    }

    @Test(arguments: [true, false])
    func `a learner that missed the commit of its promotion is elected`(preVote: Bool) {
        let nodes = [1, 2, 4].map { id in member(id, learners: [4]) { $0.preVote = preVote } }
        for node in nodes.prefix(2) { self.replicate(self.promotion, to: node, commit: 1) }
        self.replicate(self.promotion, to: nodes[2], more: 1, commit: 0)
        #expect(self.leaders(among: nodes) == [4])
    }

    @Test(arguments: [0, 1])
    func `half of the former voters elect a leader only if a learner knows of the commit`(
        commit: UInt64
    ) {
        let nodes = [1, 2, 5].map { member($0, voters: [1, 2, 3, 4], learners: [5]) }
        for node in nodes.prefix(2) { self.replicate(self.removal, to: node, commit: 0) }
        self.replicate(self.removal, to: nodes[2], commit: commit)
        #expect(self.leaders(among: nodes).count == Int(commit))
    }

    @Test func `a refused candidate learns of the commit, and ends its campaign`() throws {
        let nodes = [1, 2].map { id in member(id, voters: [1, 2, 3, 4]) { $0.preVote = false } }
        self.replicate(self.removal, to: nodes[0], commit: 0)
        self.replicate(self.removal, to: nodes[1], more: 1, commit: 1)
        for node in nodes { node.campaign() }
        nodes[1].work()
        let request = try #require(nodes[0].work().first { $0.to == 2 })
        let response = try #require(nodes[1].hear(request).first)
        nodes[0].step(response)
        #expect(response.reject && nodes[0].commitIndex == 1 && nodes[0].role == .follower)
    }

    @Test func `a granted pre-vote passes on the commit and raises no term`() throws {
        let nodes = [1, 2].map { id in member(id, voters: [1, 2, 3, 4, 5]) { $0.preVote = true } }
        self.replicate(self.removal, to: nodes[0], commit: 0)
        self.replicate(self.removal, to: nodes[1], commit: 1)
        for node in nodes { node.campaign() }
        nodes[1].work()
        let request = try #require(nodes[0].work().first { $0.to == 2 })
        let response = try #require(nodes[1].hear(request).first)
        nodes[0].step(response)
        #expect(!response.reject && nodes[0].commitIndex == 1 && nodes[0].term == 1)
    }

    @Test func `the announcement of a stranger does not end a leader's term`() {
        let node = member(1) { $0.checkQuorum = true }
        self.replicate(self.promotion, to: node, commit: 0)
        node.hear(Message(type: .preVoteResp, to: 1, from: 9, term: 7, reject: true))
        #expect(node.term == 1)
    }

    @Test func `without pre-votes, a new voter overtakes the term of one that never asks it`() {
        let nodes = [1, 4].map { id in
            member(id, voters: [1, 3], learners: [4]) { $0.preVote = false }
        }
        self.replicate(self.promotion, to: nodes[0], commit: 0)
        self.replicate(self.promotion, to: nodes[1], more: 1, commit: 2)
        nodes[0].tick(400)
        #expect(self.leaders(among: nodes) == [4])
    }

    /// A learner with an uncommitted promotion, after a pre-vote request from a member in term 3.
    private func askedLearner(commitTerm: UInt64) -> Member {
        let node = member(4, learners: [4])
        self.replicate(self.promotion, to: node, commit: 0)
        node.tick(20)
        var request = Message(type: .preVote, to: 4, from: 1, term: 4, logTerm: 3, index: 2)
        (request.commit, request.rejectHint) = (1, commitTerm)
        node.hear(request)
        return node
    }

    @Test(arguments: [0, 2])
    func `a commit index counts only with the term of the own entry`(commitTerm: UInt64) {
        let node = self.askedLearner(commitTerm: commitTerm)
        #expect(node.commitIndex == 0 && node.term == 1)
    }

    @Test func `a deposed leader cannot contradict a commit that a candidate has passed on`() {
        let node = self.askedLearner(commitTerm: 1)
        #expect(node.commitIndex == 1 && node.term == 3)
        node.hear(append([2], after: 0, term: 0, in: 2, to: 4))
        #expect(node.divergence == nil && node.terms == [1])
    }
}
