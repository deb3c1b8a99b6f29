import Faults
import Histories
import Testing
import Timelines
import Verdicts

/// The limits on recoveries and on the number of elections; times are milliseconds.
@Suite struct RecoveryLimitTests {
    /// n3 is paused from 2 s to 4 s, and fails its requests until `back`.
    private func run(back: Int64, isSystem: Bool = false) throws -> TimedRun {
        var run = TimedRun { time, member in
            member == 3 && (2_000..<back).contains(time) ? .error("busy") : .write()
        }
        if isSystem { run.history.header = [.init("system", "toy")] }
        try run.fault("pause n3", ["n3"], 2_000..<4_000)
        return run
    }

    private func results(_ run: TimedRun, _ limits: String...) throws -> [RunStatus] {
        try limits.map { try run.result("recoveryWithin=\($0)").status }
    }

    @Test func `a recovery lies between the last failed request and the first answer`() throws {
        let run = try self.run(back: 7_000)
        #expect(
            try self.results(run, "2s", "2980ms", "3100ms") == [.violated, .inconclusive, .holds]
        )
    }

    @Test func `a member that never answers again violates any limit that the load outlasts`()
        throws
    {
        #expect(try self.results(self.run(back: 30_000), "5s", "1m") == [.violated, .inconclusive])
    }

    @Test func `the time from the next step on is unknown`() throws {
        var run = try self.run(back: 9_000)
        try run.fault("slow n1 n2 1ms", ["n1>n2"], 6_000..<6_500)
        #expect(try self.results(run, "1s", "3s", "6s") == [.violated, .inconclusive, .holds])
        #expect(run.course.outages[0].recovery == nil)
    }

    @Test func `a replica that refuses clients by design violates no limit`() throws {
        var run = TimedRun { _, member in member == 1 ? .write(term: 0) : .error("not leader") }
        run.history.header = [.init("system", "toy")]
        try run.fault("pause n3", ["n3"], 2_000..<4_000)
        #expect(try self.results(run, "1s") == [.inconclusive])
    }

    @Test func `a run without a step has no recovery to check`() throws {
        #expect(try !TimedRun { _, _ in .write() }.result("recoveryWithin=1s").isApplicable)
    }

    @Test
    func `the lab's start after a unit gave up is no recovery, and the time until then counts`()
        throws
    {
        var run = TimedRun { time, _ in
            (6_000..<19_000).contains(time) ? .error("refused") : .write()
        }
        try run.fault("kill @all", ["n1", "n2", "n3"], 6_000..<19_000)
        run.event("phase", [("name", "recovery")], at: 18_990)
        #expect(try run.result("writeOutage=6s").status == .holds)
        for member in ["n1", "n2", "n3"] {
            run.event(
                "member",
                [("member", member), ("state", "failed"), ("detail", "start limit reached")],
                at: 6_010
            )
        }
        run.history.events.sort { $0.time < $1.time }
        #expect(try run.result("writeOutage=6s").status == .violated)
        #expect(try self.results(run, "5s", "1m") == [.violated, .inconclusive])
        #expect(run.course.outages[0].recovery == nil)
    }

    @Test func `elections are counted, and a pause of the leader is none`() throws {
        var run = TimedRun { time, _ in .write(term: time < 9_000 ? 2 : 3) }
        try run.fault("pause n1", ["n1"], 2_000..<2_400)
        run.leads("n2", 3, at: 9_000)
        #expect(try run.result("elections=1").status == .holds)
        #expect(try run.result("elections=0").status == .violated)
        run.event("delay", [("place", "link n1>n2"), ("length", "900000000")], at: 8_800)
        #expect(try run.result("elections=0").status == .inconclusive)
    }
}
