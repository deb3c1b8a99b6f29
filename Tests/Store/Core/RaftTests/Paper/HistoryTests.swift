import Basics
import Raft
import Testing

/// Members that were put back to older copies can elect a term a second time, or go on before where another
/// one's log begins.
@Suite("Logs of two histories")
struct HistoryTests {
    /// A member whose log has these entries behind a snapshot, all of them committed unless told.
    private func member(
        _ entries: [Entry],
        commit: UInt64? = nil,
        behind snapshot: (index: UInt64, term: UInt64) = (0, 0),
        id: UInt64 = 1
    ) -> Member {
        let state = ConfState(voters: [1, 2, 3])
        let metadata = SnapshotMetadata(
            confState: state,
            index: snapshot.index,
            term: snapshot.term
        )
        var options = RawNodeOptions(id: id, seed: 7)
        options.preVote = false
        options.applied = snapshot.index
        return RawNode(
            options: options,
            store: MemoryLog(
                snapshot: snapshot.index > 0 ? Snapshot(data: [], metadata: metadata) : nil,
                entries: entries
            ),
            hardState: HardState(
                term: entries.last?.term ?? snapshot.term,
                commit: commit ?? entries.last?.index ?? snapshot.index
            ),
            confState: state
        )
    }

    private func entries(
        _ terms: [UInt64],
        after index: UInt64 = 0,
        holding byte: UInt8
    ) -> [Entry] {
        terms.enumerated().map { place, term in
            Entry(term: term, index: index + UInt64(place) + 1, data: [byte])
        }
    }

    private func log(_ node: Member) -> [Entry] {
        var entries: [Entry] = []
        node.store.copyEntries(node.store.firstIndex..<(node.store.lastIndex + 1), to: &entries)
        return entries
    }

    private func append(_ entries: [Entry], commit: UInt64 = 0) -> Message {
        Message(type: .app, to: 1, from: 2, term: 1, entries: entries, commit: commit)
    }

    @Test
    func `a committed entry that holds something else than the leader's is another one`() {
        let node = self.member(self.entries([1, 1, 1], holding: 7), commit: 2)
        var sent = self.entries([1, 1, 1], holding: 7)
        sent[1].data = [8]
        #expect(node.hear(self.append(sent)) == [])
        #expect(node.divergence == .contradictsCommitted(2))
    }

    @Test
    func `one that is not committed is replaced, as any that conflicts`() {
        let node = self.member(self.entries([1, 1, 1], holding: 7), commit: 0)
        var sent = self.entries([1, 1], holding: 7)
        sent[1].data = [8]
        #expect(node.hear(self.append(sent)).map(\.index) == [2])
        #expect(self.log(node) == sent)
    }

    @Test
    func `what the first members of a cluster each wrote may name them otherwise`() {
        let changes = ["a", "b"].map { name in
            let change = ConfChange(type: .addNode, nodeID: 1, context: Array(name.utf8))
            return Entry(type: .confChange, term: 1, index: 1, data: change.encode())
        }
        let node = self.member([changes[0]])
        #expect(node.hear(self.append([changes[1]], commit: 1)).map(\.index) == [1])
        #expect(node.divergence == nil)
    }

    @Test(arguments: [UInt64(0), 3])
    func `a new leader finds out whether the entry before its own is the same`(
        commit: UInt64
    ) throws {
        let leader = self.member(self.entries([1, 2, 2], holding: 7))
        let follower = self.member(self.entries([1, 2, 2], holding: 8), commit: commit, id: 2)
        var message = leader.elect().first { $0.type == .app && $0.to == 2 }
        #expect(message?.index == 3)
        for _ in 0..<10 {
            guard let append = message else { break }
            let answer = follower.hear(append).first
            message = answer.flatMap { leader.hear($0).first { $0.type == .app && $0.to == 2 } }
        }
        if commit > 0 {
            #expect(follower.divergence == .contradictsCommitted(3))
        } else {
            #expect(self.log(follower) == self.log(leader))
        }
    }

    /// A member that has compacted the first ten entries.
    private var compacted: Member {
        self.member(self.entries([2, 2], after: 10, holding: 7), behind: (10, 2))
    }

    @Test
    func `a newer term in the place of what was compacted is a contradiction`() {
        let node = self.compacted
        let entries = self.entries([1, 3], after: 3, holding: 7)
        let append = Message(
            type: .app,
            to: 1,
            from: 2,
            term: 3,
            logTerm: 1,
            index: 3,
            entries: entries
        )
        #expect(node.hear(append) == [])
        #expect(node.divergence == .contradictsCommitted(5))

        let other = self.compacted
        let metadata = SnapshotMetadata(
            confState: ConfState(voters: [1, 2, 3]),
            index: 5,
            term: 3
        )
        let snapshot = Snapshot(data: [], metadata: metadata)
        let answers = other.hear(
            Message(type: .snap, to: 1, from: 2, term: 3, snapshot: snapshot)
        )
        #expect(answers == [])
        #expect(other.divergence == .contradictsCommitted(5))
    }

    @Test
    func `who cannot compare its log with the leader's helps to commit nothing`() {
        let append = Message(
            type: .app,
            to: 1,
            from: 2,
            term: 2,
            logTerm: 1,
            index: 3,
            entries: self.entries([2, 2, 2], after: 3, holding: 7),
            commit: 4
        )
        #expect(self.compacted.hear(append).map(\.index) == [4])
    }

    /// An answer to a read; with a term it says that the leader has committed an entry of it.
    private func answer(_ question: Message, index: UInt64, logTerm: UInt64 = 0) -> Message {
        Message(
            type: .readIndexResp,
            to: 1,
            from: 2,
            term: 2,
            logTerm: logTerm,
            index: index,
            entries: question.entries
        )
    }

    @Test
    func `a leader that confirms a read before what is committed here has another history`() throws
    {
        let node = self.compacted
        node.hear(Message(type: .heartbeat, to: 1, from: 2, term: 2))
        _ = try #require(node.requestRead())
        let question = try #require(node.work().first { $0.type == .readIndex })
        #expect(node.hear(self.answer(question, index: 6, logTerm: 2)) == [])
        #expect(node.divergence == .contradictsCommitted(12))
    }

    @Test
    func `an only voter that has yet to commit anything again may confirm a read too early`() throws
    {
        let node = self.member(self.entries([1, 1], holding: 7))
        node.hear(Message(type: .app, to: 1, from: 2, term: 2, logTerm: 1, index: 2, commit: 1))
        let id = try #require(node.requestRead())
        let question = try #require(node.work().first { $0.type == .readIndex })
        node.step(self.answer(question, index: 1))
        #expect(node.divergence == nil)
        #expect(node.ready().readStates == [ReadState(id: id, index: 2)])
    }
}
