import Faults
import Histories
import LabEvents
import Results
import Testing
import Timelines
import Verdicts

/// The first service, db, keeps its leader. That of the service b is killed at 4 s, and replaced at 8 s.
@Suite struct ServiceLimitTests {
    private func judge(_ limits: String) throws -> Judgement {
        var run = TimedRun { _, _ in .write(term: 0) }
        run.history.header = [.init("system", "toy"), .init("expected", limits)]
        run.event("voters", [("members", "n1,n2,n3")], at: 0)
        try run.fault("kill b1", ["b1"], 4_000..<9_000)
        let claims: [(String, String, Int64, Int64)] = [
            ("n1", "db", 100, 19_900), ("b1", "b", 100, 3_900), ("b2", "b", 8_000, 19_900),
        ]
        for (member, service, since, until) in claims {
            let claim = LeaderClaim(
                member: member,
                service: service,
                term: nil,
                since: since * TimedRun.millisecond,
                until: until * TimedRun.millisecond
            )
            run.history.events.append(claim.event(at: claim.until))
        }
        let (held, unknown) = try #require(Expectations.recorded(in: run.history))
        #expect(unknown.isEmpty && Expectations.recorded(in: run.history)?.expectations == held)
        return Judgement(of: run.history, held: held, effort: .brief)
    }

    private func statuses(_ limits: String) throws -> [String] {
        try self.judge(limits).results.map { "\($0.subject ?? "-") \($0.status.rawValue)" }
    }

    @Test(arguments: ["newLeaderWithin=2s", "newLeaderWithin.p50=2s", "elections=0"])
    func `a limit on elections applies to each service`(limit: String) throws {
        #expect(try self.statuses(limit) == ["db holds", "b violated"])
        #expect(try self.statuses("\(limit) services=db,b") == ["db holds", "b violated"])
        #expect(try self.statuses("\(limit) services=db") == ["db holds"])
    }

    @Test(arguments: ["newLeaderWithin=9s", "newLeaderWithin.p50=9s", "elections=1"])
    func `a service whose leader was never seen is undecided`(limit: String) throws {
        #expect(try self.statuses("\(limit) services=b,c") == ["b holds", "c inconclusive"])
    }

    @Test func `the verdict names the service, and the step's row has its election`() throws {
        let result = try self.judge("newLeaderWithin=2s").result
        #expect(result.headline.hasPrefix("Service b: "), "\(result.headline)")
        #expect(result.times.steps[0].furtherElections.map(\.newLeader) == ["b2"])
    }
}
