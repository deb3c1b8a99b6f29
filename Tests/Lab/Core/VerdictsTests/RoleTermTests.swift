import Faults
import Histories
import Testing
import Timelines

@Suite struct RoleTermTests {
    @Test func `the claimant with the highest term leads, whichever was seen last`() {
        var tracker = RoleTracker()
        tracker.take(.role("leader", term: 8), from: "a")
        tracker.take(.role("leader", term: 7), from: "b")
        #expect(tracker.leader == "a" && tracker.systemTerm == 8 && tracker.term == 1)
        tracker.take(.role("leader", term: 9), from: "b")
        #expect(tracker.leader == "b" && tracker.systemTerm == 9 && !tracker.mayBeStale)
    }

    @Test func `a new term of the same leader is an election, and a missing one is not`() {
        var tracker = RoleTracker()
        for term in [3, nil, 3] as [Int64?] { tracker.take(.role("leader", term: term), from: "a") }
        #expect(tracker.term == 1)
        tracker.take(.role("leader", term: 5), from: "a")
        #expect(tracker.term == 2 && tracker.systemTerm == 5)
    }

    @Test func `a claim in an old term is stale`() {
        var tracker = RoleTracker()
        tracker.take(.role("leader", term: 5), from: "a")
        tracker.take(.down, from: "a")
        tracker.take(.role("leader", term: 4), from: "b")
        #expect(tracker.leader == "b" && tracker.mayBeStale)
    }

    @Test(arguments: [(5, 0), (7, 1)])
    func `a leader's return is an election only in a new term`(term: Int, elections: Int) {
        var run = TimedRun { time, _ in
            (2_000..<6_000).contains(time) ? .error("down") : .write(term: 0)
        }
        run.history.header = [.init("system", "toy"), .init("subject", "terms")]
        run.history.events[0].fields.append(.init("systemTerm", "5"))
        run.leads("", 2, at: 2_100)
        run.event(
            "leader",
            [("member", "n1"), ("term", "3"), ("systemTerm", "\(term)")],
            at: 6_000
        )
        #expect(run.analysis.elections.count == elections && run.analysis.vacancies.count == 1)
    }

    @Test func `slow writes in one term are no time without a leader`() {
        var run = TimedRun { time, _ in
            .write(term: 0, after: (2_000..<4_000).contains(time) ? 4_000 - time : 1)
        }
        run.history.header = [.init("system", "toy"), .init("subject", "terms")]
        #expect(!run.analysis.possibleVacancies.isEmpty)
        run.history.events[0].fields.append(.init("systemTerm", "5"))
        #expect(run.analysis.possibleVacancies.isEmpty)
    }

    @Test func `a new claim does not inherit the term of an old one`() {
        var tracker = RoleTracker()
        tracker.take(.role("leader", term: 3), from: "a")
        tracker.take(.down, from: "a")
        tracker.take(.role("leader"), from: "a")
        #expect(tracker.leader == "a" && tracker.systemTerm == nil)
    }
}
