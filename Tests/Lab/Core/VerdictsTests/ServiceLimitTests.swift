import Faults
import Histories
import LabEvents
import Results
import Testing
import Timelines
import Verdicts

/// The first service, db, keeps its leader.
///
/// That of the service b is killed at 4 s, and replaced at 8 s.
@Suite struct ServiceLimitTests {
    private var killed = ["b1"]
    private var claims: [(String, String, Int64, Int64)] = [
        ("n1", "db", 100, 19_900), ("b1", "b", 100, 3_900), ("b2", "b", 8_000, 19_900),
    ]

    private func judge(_ limits: String) throws -> Judgement {
        var run = TimedRun { _, _ in .write(term: 0) }
        run.history.header = [.init("system", "toy"), .init("expected", limits)]
        run.event("voters", [("members", "n1,n2,n3")], at: 0)
        let roster = ["n1", "n2", "n3", "b1", "b2", "b3"].map {
            ($0, $0.hasPrefix("n") ? "voter db" : "voter b")
        }
        run.event("roster", roster, at: 0)
        for (member, _) in roster {
            run.event("member", [("member", member), ("state", "ready")], at: 0)
        }
        try run.fault("kill \(self.killed.joined(separator: " "))", self.killed, 4_000..<7_500)
        for member in self.killed {
            run.event(
                "member",
                [("member", member), ("state", "killed"), ("signal", "9")],
                at: 4_000
            )
            run.event("member", [("member", member), ("state", "exited")], at: 4_000)
            run.event("member", [("member", member), ("state", "started")], at: 7_500)
            run.event("member", [("member", member), ("state", "ready")], at: 7_600)
        }
        for (member, service, since, until) in self.claims {
            var claim = LeaderClaim(
                member: member,
                service: service,
                term: nil,
                since: since * TimedRun.millisecond,
                until: until * TimedRun.millisecond
            )
            claim.hasEnded = until < 19_900
            run.history.events.append(claim.event(at: claim.until))
        }
        run.history.events.sort { $0.time < $1.time }
        let (held, unknown) = try #require(Expectations.recorded(in: run.history))
        #expect(unknown.isEmpty)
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

    @Test(arguments: [(["b1", "b2"], "inconclusive"), (["b1", "b2", "b3"], "holds")])
    mutating func `time in which the steps leave a service no majority violates nothing`(
        killed: [String],
        status: String
    ) throws {
        self.killed = killed
        #expect(try self.statuses("newLeaderWithin=2s services=b") == ["b \(status)"])
    }

    @Test(arguments: ["newLeaderWithin=5s", "elections=1"])
    mutating func `a brief claim of the returning leader is no election`(limit: String) throws {
        self.claims.append(("b1", "b", 9_000, 9_600))
        #expect(try self.statuses("\(limit) services=b") == ["b holds"])
    }

    @Test func `the verdict names the service, and the step's row has its election`() throws {
        let result = try self.judge("newLeaderWithin=2s").result
        #expect(result.headline.hasPrefix("Service b: "), "\(result.headline)")
        #expect(result.times.steps[0].furtherElections.map(\.newLeader) == ["b2"])
    }
}
