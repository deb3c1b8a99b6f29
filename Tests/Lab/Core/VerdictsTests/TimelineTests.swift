import Faults
import Histories
import LabEvents
import Testing
import Timelines
import Verdicts

/// What counts against a limit, and in which row; times are milliseconds.
@Suite struct TimelineTests {
    private static let millisecond = TimedRun.millisecond

    @Test(arguments: [
        (["exited"], false, RunStatus.violated), (["killed", "exited"], false, .holds),
        (["stopping", "exited"], true, .violated),
    ])
    func `only the steps' own loss of the quorum is excluded`(
        states: [String],
        isEvicted: Bool,
        status: RunStatus
    ) throws {
        var run = TimedRun { time, _ in (2_000..<9_000).contains(time) ? .timeout : .write() }
        for member in ["n1", "n2"] {
            if isEvicted {
                run.event(
                    "container",
                    [("member", member), ("kind", "livenessKill"), ("value", "1")],
                    at: 1_999
                )
            }
            for state in states {
                run.event("member", [("member", member), ("state", state)], at: 2_000)
            }
            run.event("member", [("member", member), ("state", "started")], at: 8_500)
        }
        #expect(try run.result("writeOutage=3s").status == status)
    }

    @Test func `a step that keeps a dead member down takes the quorum away from then on`() throws {
        var run = TimedRun { time, _ in (2_000..<9_000).contains(time) ? .timeout : .write() }
        for member in ["n1", "n2"] {
            run.event("member", [("member", member), ("state", "exited")], at: 2_000)
        }
        try run.fault("kill n1 n2", ["n1", "n2"], 4_000..<9_000)
        run.history.events.removeAll { $0["state"] == "killed" }
        #expect(run.analysis.majority.gaps == [4_000 * Self.millisecond..<9_000 * Self.millisecond])
    }

    @Test(arguments: ["writeOutage=500ms", "writeOutage.p99=500ms"])
    func `a maximum and a high percentile see the same slow writes`(limit: String) throws {
        let run = TimedRun { time, _ in
            guard time >= 10_000 else { return .write() }
            return time % 900 < 60 ? .write(after: 880) : .unsent
        }
        #expect(try run.result(limit).status == .violated)
    }

    @Test func `a maximum also sees the gaps below the floor`() throws {
        let run = TimedRun { time, _ in time % 900 < 60 ? .write(after: 880) : .unsent }
        #expect(run.gaps.isEmpty)
        #expect(try run.result("writeOutage=500ms").status == .violated)
        #expect(try run.result("writeOutage.p99=500ms").status == .inconclusive)
        #expect(try run.result("writeOutage=1s").status == .holds)
    }

    @Test func `outages that may not count do not make up for a long one`() throws {
        let delays = stride(from: Int64(6_000), to: 15_000, by: 2_000).map { $0..<$0 + 300 }
        var run = TimedRun { time, _ in
            (delays + [1_000..<4_000]).contains { $0.contains(time) } ? .timeout : .write()
        }
        #expect(try run.result("writeOutage.p50=1s").status == .holds)
        for delay in delays {
            run.event(
                "delay",
                [("place", "the canary"), ("length", "300000000")],
                at: delay.upperBound
            )
        }
        let result = try run.result("writeOutage.p50=1s")
        #expect(
            result.status == .inconclusive && result.sentence.contains("some samples may not count")
        )
    }

    @Test func `a line that holds shows the time without requests before an outage`() throws {
        let run = TimedRun { time, _ in
            if (2_000..<6_000).contains(time) { return .unsent }
            return (6_000..<6_500).contains(time) ? .timeout : .write()
        }
        #expect(try run.result("writeOutage=5s").observed.description == "0.3 s to 4.6 s")
    }

    @Test func `a signal that a member survives excludes no time after its own exit`() throws {
        var run = TimedRun { time, _ in (8_000..<15_000).contains(time) ? .timeout : .write() }
        run.event("member", [("member", "n2"), ("state", "killed"), ("signal", "1")], at: 1_000)
        run.event("member", [("member", "n2"), ("state", "exited")], at: 8_000)
        try run.fault("kill n3", ["n3"], 7_000..<15_000)
        #expect(try run.result("writeOutage=2s").status == .violated)
    }

    @Test func `a long delay of the lab widens only the outage that it touches`() throws {
        var run = TimedRun { time, _ in
            (2_000..<6_000).contains(time) || (10_000..<13_000).contains(time) ? .timeout : .write()
        }
        run.event("delay", [("place", "link n1>n2"), ("length", "600000000")], at: 2_500)
        #expect(
            run.analysis.writes.outages.map { $0.bounds.least / Self.millisecond } == [0, 2_901]
        )
        #expect(try run.result("writeOutage=2s").status == .violated)
        let result = try run.result("writeOutage=3500ms")
        #expect(
            result.status == .inconclusive && result.sentence.hasSuffix("the lab itself was late.")
        )
    }

    @Test func `an election counts for the step whose member is still returning`() throws {
        var run = TimedRun { time, member in
            let isAway = member == 3 && (1_000..<14_000).contains(time)
            return isAway || (13_000..<14_000).contains(time)
                ? .timeout : .write(term: time < 14_000 ? 2 : 9)
        }
        try run.fault("isolate n3", ["n3>n1", "n1>n3", "n3>n2", "n2>n3"], 1_000..<8_000)
        try run.fault("slow n1 n2 1ms", ["n1>n2"], 9_000..<9_500)
        run.leads("", 2, at: 13_000)
        run.leads("n2", 9, at: 14_000)
        #expect(
            run.analysis.elections.map(\.fault) == [0]
                && run.analysis.writes.outages.map(\.fault) == [0]
        )
    }

    @Test func `a primary that is cut off from its only standby may be lost from then on`() throws {
        var run = TimedRun { _, _ in .write(term: 0) }
        run.history.header = [.init("system", "toy")]
        run.event("voters", [("members", "n1,n2")], at: 0)
        try run.fault("isolate n1", ["n1>n2", "n2>n1"], 2_000..<7_000)
        run.leads("n2", 3, at: 5_000)
        #expect(run.analysis.elections.map(\.lengthText) == ["up to 3.0 s"])
        #expect(try run.result("newLeaderWithin=1500ms").status == .inconclusive)
    }

    @Test func `a leader that is named before its term may lead from then on`() throws {
        var run = TimedRun { time, _ in
            (2_000..<7_400).contains(time) ? .timeout : .write(term: time < 2_000 ? 2 : 3)
        }
        try run.fault("kill n1", ["n1"], 2_000..<12_000)
        run.leads("", 2, at: 2_020)
        run.leads("n3", 2, at: 5_900)
        run.leads("n3", 3, at: 7_300)
        #expect(run.analysis.elections.map(\.lengthText) == ["3.8 s to 5.3 s"])
        let results = try ["3s", "4s", "6s"].map { try run.result("newLeaderWithin=\($0)").status }
        #expect(results == [.violated, .inconclusive, .holds])
    }

    @Test(arguments: [(3, RunStatus.holds), (9, .inconclusive)])
    func `a leader that returns in its old term and serves nothing may have been elected again`(
        nextTerm: Int,
        status: RunStatus
    ) throws {
        var run = TimedRun { time, _ in
            (2_000..<6_000).contains(time)
                ? .timeout : .write(term: time < 2_000 ? 2 : Int64(nextTerm))
        }
        for (member, time) in [("", 2_100), ("n1", 4_000), ("", 4_500)] as [(String, Int64)] {
            run.leads(member, 2, at: time)
        }
        run.leads("n2", nextTerm, at: 5_900)
        #expect(try run.result("elections=1").status == status)
    }

    @Test(arguments: [(true, RunStatus.holds), (false, .violated)])
    func `a leader that serves for less than a poll ends its time without a leader`(
        serves: Bool,
        status: RunStatus
    ) throws {
        var run = TimedRun { time, _ in
            let isBack = serves && (5_000..<5_040).contains(time)
            return (2_000..<7_000).contains(time) && !isBack ? .error("busy") : .write(term: 2)
        }
        try run.fault("pause n1", ["n1"], 2_000..<5_000)
        try run.fault("pause n1", ["n1"], 5_040..<7_000)
        #expect(try run.result("newLeaderWithin=3.3s").status == status)
    }

    @Test func `a failover below the floor has a figure in its row, and is in no list`() throws {
        var run = TimedRun { time, _ in
            (2_000..<2_060).contains(time) ? .error("busy") : .write(term: time < 2_000 ? 2 : 3)
        }
        try run.fault("kill n1", ["n1"], 2_000..<4_000)
        run.leads("n2", 3, at: 2_070)
        #expect(
            run.gaps.isEmpty && run.analysis.outages[0].writeOutage?.gap == 61 * Self.millisecond
        )
    }

    @Test func `an election with a long unknown start stays in the row of that start`() throws {
        var run = TimedRun { time, _ in
            (2_000..<9_000).contains(time) ? .error("busy") : .write(term: 0)
        }
        run.history.header = [.init("system", "toy")]
        try run.fault("slow-cpu n1 50%", ["n1"], 1_900..<3_000)
        try run.fault("slow-cpu n3 50%", ["n3"], 7_000..<8_000)
        run.leads("n2", 3, at: 9_000)
        #expect(run.analysis.elections.map(\.fault) == [0])
    }

    @Test
    func `a gap without a leader is an outage, although the member that ends it was not asked`()
        throws
    {
        var run = TimedRun { time, member in
            if (2_000..<3_000).contains(time) { return member == 1 ? .timeout : .unsent }
            return time >= 3_000 && member == 1 ? .unsent : .write(term: time < 2_000 ? 2 : 3)
        }
        try run.fault("pause n1", ["n1"], 2_000..<9_000)
        run.leads("n2", 3, at: 2_900)
        #expect(run.gaps == [981])
    }

    @Test func `a further service has elections of its own`() throws {
        var run = TimedRun { _, _ in .write(term: 0) }
        run.history.header = [.init("system", "toy")]
        run.event("voters", [("members", "n1,n2,n3")], at: 0)
        try run.fault("kill c1", ["c1"], 4_000..<9_000)
        for (member, since, until) in [("c1", 100, 3_900), ("c2", 6_200, 19_000)]
            as [(String, Int64, Int64)]
        {
            let claim = LeaderClaim(
                member: member,
                service: "c",
                term: nil,
                since: since * Self.millisecond,
                until: until * Self.millisecond
            )
            run.history.events.append(claim.event(at: claim.until))
        }
        let elections = run.analysis.furtherServices.flatMap(\.elections)
        #expect(elections.map(\.newLeader) == ["c2"] && elections.map(\.fault) == [0])
        #expect(elections.map(\.bounds.least) == [2_000 * Self.millisecond])
        #expect(elections.map(\.bounds.most) == [2_200 * Self.millisecond])
    }

    @Test func `a request without a connection also waits for the election after it`() {
        var run = TimedRun { time, member in
            guard member == 1 else { return .unsent }
            if (2_000..<2_900).contains(time) { return .error("unavailable") }
            return .write(after: (2_900..<3_500).contains(time) ? 3_500 - time : 1)
        }
        run.event("loadEnd", [], at: 20_000)
        let application = run.analysis.failedRequests.application
        #expect((400...560).contains((application.failedTime ?? 0) / Self.millisecond))
        #expect((840...960).contains((application.failedTimeMax ?? 0) / Self.millisecond))
    }

    @Test
    func `the application's share on a system follows the workload, and not the canary's key`() {
        var run = TimedRun { time, _ in time % 40 == 0 ? .error("shard is down") : .write(term: 0) }
        run.history.header = [.init("system", "toy")]
        for index in run.history.operations.indices where index % 10 == 1 {
            run.history.operations[index].process = History.firstCanaryProcess
        }
        #expect(run.analysis.failedRequests.application.share > 0.45)
    }
}
