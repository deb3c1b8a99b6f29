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
    /// A member that is isolated from the others of b, and the time.
    private var isolation: (member: String, time: Range<Int64>)?
    /// The time for which b1 is paused.
    private var pause: Range<Int64>?
    /// The times in which the polls of b1 fail; `.max` if they do to the end.
    private var failedPolls: Range<Int64>?
    private var claims: [(String, String, Int64, Int64)] = [
        ("n1", "db", 100, 19_900), ("b1", "b", 100, 3_900), ("b2", "b", 8_000, 19_900),
    ]

    private func judge(_ limits: String) throws -> RunEvaluation {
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
        try self.addFaults(to: &run)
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
        let (limits, unknown) = try #require(Expectations.recorded(in: run.history))
        #expect(unknown.isEmpty)
        return RunEvaluation(of: run.history, against: limits, effort: .brief)
    }

    private func addFaults(to run: inout TimedRun) throws {
        if !self.killed.isEmpty {
            try run.fault("kill \(self.killed.joined(separator: " "))", self.killed, 4_000..<7_500)
        }
        if let (member, time) = self.isolation {
            let links = ["b1", "b2", "b3"].filter { $0 != member }.flatMap {
                ["\(member)>\($0)", "\($0)>\(member)"]
            }
            try run.fault("isolate \(member)", links, time)
        }
        if let pause = self.pause {
            try run.fault("pause b1", ["b1"], pause)
            run.event("member", [("member", "b1"), ("state", "paused")], at: pause.lowerBound)
            run.event("member", [("member", "b1"), ("state", "resumed")], at: pause.upperBound)
        }
        guard let time = self.failedPolls else { return }
        let since = time.lowerBound * TimedRun.millisecond
        let after = since - 100 * TimedRun.millisecond
        var polls = FailedPolls(member: "b1", service: "b", after: after, since: since)
        run.history.events.append(polls.event(at: since))
        guard time.upperBound < .max else { return }
        let end = time.upperBound * TimedRun.millisecond
        (polls.until, polls.before) = (end, end)
        run.history.events.append(polls.event(at: end))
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
        self.isolation = ("b3", 8_500..<10_000)
        #expect(try self.statuses("\(limit) services=b") == ["b holds"])
    }

    @Test(arguments: [
        ("newLeaderWithin=2s", "holds"), ("elections=0", "violated"),
        ("elections=1", "inconclusive"), ("elections=2", "holds"),
    ])
    mutating func `an isolated leader that outlasts its successor may have led again`(
        limit: String,
        status: String
    ) throws {
        (self.killed, self.isolation) = ([], ("b1", 4_000..<9_000))
        self.claims[1...] = [("b1", "b", 100, 19_900), ("b2", "b", 5_000, 9_500)]
        #expect(try self.statuses("\(limit) services=b") == ["b \(status)"])
    }

    @Test mutating func `a leader whose polls fail to the end may still lead`() throws {
        (self.killed, self.failedPolls) = ([], 4_000..<Int64.max)
        self.claims.removeLast()
        #expect(try self.statuses("newLeaderWithin=2s services=b") == ["b inconclusive"])
    }

    @Test mutating func `a frozen leader does not lead, although its polls fail`() throws {
        (self.killed, self.pause, self.failedPolls) = ([], 4_000..<14_000, 4_000..<14_050)
        self.claims[2] = ("b1", "b", 14_050, 19_900)
        #expect(try self.statuses("newLeaderWithin=2s services=b") == ["b violated"])
    }

    @Test func `the verdict names the service, and the step's row has its election`() throws {
        let result = try self.judge("newLeaderWithin=2s").result
        #expect(result.headline.hasPrefix("Service b: "), "\(result.headline)")
        #expect(result.times.steps[0].furtherElections.map(\.newLeader) == ["b2"])
    }
}
