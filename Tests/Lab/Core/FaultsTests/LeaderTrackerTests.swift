import Faults
import Testing

@Suite struct LeaderTrackerTests {
    /// Three members that follow n1 in term 4.
    private var tracker = LeaderTracker(members: ["n1", "n2", "n3"])

    init() {
        for member in ["n1", "n2", "n3"] { self.take(member, follows: "n1", in: 4) }
    }

    private mutating func take(_ member: String, follows leader: String?, in term: UInt64) {
        self.tracker.take(.status(leader: leader, term: term), from: member)
    }

    private var seen: String { "\(self.tracker.leader ?? "none") \(self.tracker.term)" }

    @Test mutating func `a leader that restarts does not lead, whatever its followers believe`() {
        self.tracker.take(.down, from: "n1")
        #expect(self.seen == "none 4")
        self.tracker.take(.silent, from: "n1")
        #expect(self.seen == "none 4")
        self.take("n1", follows: nil, in: 4)
        #expect(self.seen == "none 4")
        self.take("n1", follows: "n1", in: 5)
        #expect(self.seen == "n1 5")
    }

    @Test mutating func `a silent leader leads until it has lost its majority`() {
        self.tracker.take(.silent, from: "n1")
        self.take("n2", follows: nil, in: 4)
        #expect(self.seen == "n1 4")
        self.take("n3", follows: nil, in: 5)
        #expect(self.seen == "none 5")
        // It thaws, and has yet to hear of the election.
        self.take("n1", follows: "n1", in: 4)
        #expect(self.seen == "none 5")
    }

    @Test mutating func `a silent follower does not make up for one that has left`() {
        self.tracker.take(.silent, from: "n2")
        #expect(self.seen == "n1 4")
        self.take("n3", follows: nil, in: 4)
        #expect(self.seen == "none 4")
        self.take("n2", follows: "n1", in: 4)
        #expect(self.seen == "n1 4")
    }

    @Test mutating func `voters that have not yet heard from the winner have not left it`() {
        self.take("n2", follows: "n2", in: 5)
        for member in ["n1", "n3"] { self.take(member, follows: nil, in: 5) }
        #expect(self.seen == "n2 5")
        for member in ["n1", "n3"] {
            self.take(member, follows: "n2", in: 5)
            self.take(member, follows: nil, in: 5)
        }
        #expect(self.seen == "none 5")
    }

    @Test mutating func `a claim about an old term is no evidence`() {
        self.take("n2", follows: "n2", in: 5)
        self.take("n1", follows: "n1", in: 4)
        #expect(self.seen == "n2 5")
        self.tracker.take(.down, from: "n2")
        self.tracker.take(.silent, from: "n3")
        self.take("n1", follows: "n1", in: 4)
        #expect(self.seen == "none 5")
    }

    @Test mutating func `a candidate that is cut off changes neither leader nor term`() {
        self.take("n3", follows: nil, in: 9)
        #expect(self.seen == "n1 4")
        self.tracker.take(.down, from: "n3")
        #expect(self.seen == "n1 4")
    }

    @Test mutating func `a winner is known before it answers itself`() {
        self.take("n2", follows: nil, in: 5)
        self.take("n3", follows: "n2", in: 5)
        #expect(self.seen == "n2 5")
    }

    @Test(arguments: [2, 4] as [UInt64])
    mutating func `terms start over when every member is restored`(term: UInt64) {
        for member in ["n1", "n2", "n3"] { self.tracker.take(.down, from: member) }
        self.take("n2", follows: "n3", in: term)
        #expect(self.tracker.leader == nil)
        self.take("n3", follows: "n3", in: term)
        #expect(self.seen == "n3 \(term)")
    }
}
