import Faults
import Histories
import LabEvents
import Testing
import Timelines

@Suite struct ServiceClaimTests {
    private static let second = 1_000 * TimedRun.millisecond

    @Test(arguments: ["k1", "k2"])
    func `the claimant of a further service may not lead while it is cut off`(member: String) throws
    {
        var run = TimedRun { _, _ in .write(term: 0) }
        run.history.header = [.init("system", "toy")]
        let entries = ["n1", "n2", "n3", "k1", "k2", "k3"].map {
            RosterEvent.Entry(member: $0, isLearner: false, kind: "\($0.prefix(1))", version: "")
        }
        run.history.events.append(RosterEvent(entries: entries).event(at: 0))
        run.event("voters", [("members", "n1,n2,n3")], at: 0)
        let links = ["k1", "k2", "k3"].filter { $0 != member }.flatMap {
            ["\(member)>\($0)", "\($0)>\(member)"]
        }
        try run.fault("isolate \(member)", links, 4_000..<9_000)
        let claim = LeaderClaim(
            member: "k1",
            service: "k",
            term: nil,
            since: 1,
            until: 19 * Self.second
        )
        run.history.events.append(claim.event(at: claim.until))
        let bounds = run.analysis.furtherServices.flatMap(\.possibleVacancies).map(\.bounds)
        #expect(bounds.map(\.most) == (member == "k1" ? [5 * Self.second] : []))
        #expect(bounds.allSatisfy { $0.least == 0 })
    }

    @Test func `the brief claim of a deposed leader that returns is no election`() {
        var run = TimedRun { _, _ in .write(term: 0) }
        run.history.header = [.init("system", "toy")]
        run.event("voters", [("members", "n1,n2,n3")], at: 0)
        for (member, since, until) in [("k1", 0, 4), ("k2", 5, 19), ("k1", 9, 10)]
            as [(String, Int64, Int64)]
        {
            var claim = LeaderClaim(
                member: member,
                service: "k",
                term: nil,
                since: since * Self.second,
                until: until * Self.second
            )
            claim.hasEnded = member == "k1"
            run.history.events.append(claim.event(at: claim.until))
        }
        #expect(
            run.analysis.furtherServices.flatMap(\.possibleVacancies).map(\.newLeader) == ["k2"]
        )
    }
}
