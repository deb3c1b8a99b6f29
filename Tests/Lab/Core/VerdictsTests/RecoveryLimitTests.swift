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
        #expect(run.analysis.outages[0].recoveryTime == nil)
    }

    @Test func `a replica that refuses clients by design violates no limit`() throws {
        var run = TimedRun { _, member in member == 1 ? .write(term: 0) : .error("not leader") }
        run.history.header = [.init("system", "toy")]
        try run.fault("pause n3", ["n3"], 2_000..<4_000)
        #expect(try self.results(run, "1s") == [.inconclusive])
    }

    @Test func `a slow first answer proves nothing about a long time without requests`() throws {
        var run = TimedRun { time, member in
            if member != 3 || time < 2_000 { return .write() }
            return time < 7_000 ? .unsent : .write(after: 150)
        }
        try run.fault("pause n3", ["n3"], 2_000..<4_000)
        #expect(try self.results(run, "2s") == [.inconclusive])
    }

    @Test func `the failures of a step last as long as an earlier outage that never ends`() throws {
        var run = TimedRun { time, member in
            time < 500
                ? .write() : member == 1 && time < 4_200 || time > 9_000 ? .error("busy") : .unsent
        }
        try run.fault("slow n1 n2 1ms", ["c1>c2"], 2_000..<4_000)
        #expect(run.analysis.outages[0].disruption.upperBound > 19_000 * TimedRun.millisecond)
    }

    @Test func `a member that crashes while nobody asks it may have recovered before`() throws {
        var run = TimedRun { time, member in
            if member != 3 || !(2_000..<9_000).contains(time) { return .write() }
            return time < 6_000 ? .unsent : .error("unavailable")
        }
        try run.fault("slow-disk n3 1ms", ["n3"], 2_000..<4_000)
        run.event("member", [("member", "n3"), ("state", "ready")], at: 0)
        run.event("member", [("member", "n3"), ("state", "exited")], at: 5_990)
        run.event("member", [("member", "n3"), ("state", "ready")], at: 9_000)
        #expect(try self.results(run, "2s") == [.inconclusive])
    }

    @Test func `a follower's refusal of a write does not delay its recovery`() throws {
        var run = TimedRun { _, _ in .unsent }
        run.history.header = [.init("system", "toy")]
        let key = run.history.symbols.intern("k")
        for (index, time) in stride(from: Int64(0), to: 10_000, by: 20).enumerated() {
            let member = Int16(index % 3)
            let isRead = index % 2 == 0 && !(member == 2 && (2_000..<7_000).contains(time))
            let step = isRead ? ValueStep(.read, key: key) : ValueStep(.write, key: key, value: key)
            let call = time * TimedRun.millisecond
            let id = run.history.invoke(
                process: 0,
                member: member,
                label: 0,
                steps: [step],
                at: call
            )
            if isRead || member == 0 {
                run.history.complete(id, with: ValueAnswer(matched: true), at: call + 1)
            } else {
                run.history.complete(
                    id,
                    outcome: .fail,
                    error: run.history.label("not leader"),
                    at: call + 1
                )
            }
        }
        try run.fault("pause n3", ["n3"], 2_000..<4_000)
        #expect(try self.results(run, "2s") == [.inconclusive])
    }

    @Test func `a recovery includes an outage whose first request comes after the heal`() throws {
        var run = TimedRun { time, _ in (4_010..<9_000).contains(time) ? .error("busy") : .write() }
        try run.fault("slow n1 n2 1ms", ["c1>c2"], 2_000..<4_005)
        #expect(try self.results(run, "500ms", "6s") == [.violated, .holds])
    }

    @Test func `an outage that the lab may have caused before the heal is no slow recovery`() throws
    {
        var run = TimedRun { time, _ in (2_100..<9_000).contains(time) ? .timeout : .write() }
        try run.fault("pause n3", ["n3"], 1_000..<4_500)
        #expect(try self.results(run, "2s") == [.violated])
        run.event("delay", [("place", "link n1>n2"), ("length", "900000000")], at: 3_000)
        #expect(try self.results(run, "2s") == [.inconclusive])
    }

    @Test func `a step that began just before the heal is not part of the recovery`() throws {
        var run = try self.run(back: 9_000)
        try run.fault("slow-disk n3 2s", ["n3"], 3_990..<8_900)
        #expect(try self.results(run, "1s") == [.inconclusive])
    }

    @Test func `the final heal begins no recovery that a limit applies to`() throws {
        var run = try self.run(back: 9_000)
        run.event("phase", [("name", "recovery")], at: 3_990)
        #expect(
            try !run.result("recoveryWithin=1s").isApplicable
                && run.analysis.outages[0].recoveryTime != nil
        )
    }

    @Test func `a unit that gives up after the heal leaves the recovery open`() throws {
        var run = try self.run(back: 15_000)
        run.event(
            "member",
            [("member", "n3"), ("state", "failed"), ("startLimit", "yes")],
            at: 4_600
        )
        let result = try run.result("recoveryWithin=1m")
        #expect(result.status == .inconclusive && result.sentence.contains("a unit gave up"))
    }

    @Test func `terms that no poll saw may be elections`() throws {
        var run = TimedRun { time, _ in .write(term: 2 + max(0, min(3, (time - 8_900) / 100))) }
        run.leads("n2", 5, at: 9_300)
        #expect(try run.result("elections=1").status == .inconclusive)
        let result = try run.result("elections=3")
        #expect(result.status == .holds && result.observed.description == "1 to 3")
    }

    @Test(arguments: [10_990, 11_040] as [Int64])
    func `an election that begins with a long delay of the lab may be its doing`(poll: Int64) throws
    {
        var run = TimedRun { time, _ in
            (8_000..<11_000).contains(time) ? .timeout : .write(term: time < 8_000 ? 2 : 3)
        }
        run.event("delay", [("place", "link n1>n2"), ("length", "900000000")], at: 8_900)
        run.leads("", 2, at: 9_000)
        run.leads("n2", 3, at: poll)
        let result = try run.result("elections=0")
        #expect(
            result.status == .inconclusive && result.sentence.hasSuffix("the lab itself was late.")
        )
    }

    @Test(arguments: ["n3", "cache1"])
    func `a member of a system has recovered only when it is ready, whoever answers`(
        member: String
    ) throws {
        var run = TimedRun { _, _ in .write(term: 0) }
        run.history.header = [.init("system", "toy")]
        run.event("voters", [("members", "n1,n2,n3")], at: 0)
        try run.fault("kill \(member)", [member], 2_000..<3_000)
        let ready = try #require(run.history.events.firstIndex { $0["state"] == "ready" })
        run.history.events[ready].time = 8_000 * TimedRun.millisecond
        #expect(try self.results(run, "1s", "6s") == [.violated, .holds])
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
                [("member", member), ("state", "failed"), ("startLimit", "yes")],
                at: 6_010
            )
        }
        run.history.events.sort { $0.time < $1.time }
        #expect(try run.result("writeOutage=6s").status == .violated)
        #expect(try self.results(run, "5s", "1m") == [.violated, .inconclusive])
        #expect(run.analysis.outages[0].recoveryTime == nil)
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
