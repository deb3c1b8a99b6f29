import Assessments
import Checkers
import Basics
import Faults
import Histories
import Testing
import Timelines
import Verdicts

private typealias Run = TimedRun

@Suite struct FigureTests {
    @Test func `a hang long after a fault counts, and has no fault`() throws {
        var run = Run { time, _ in (8_000..<16_000).contains(time) ? .timeout : .write() }
        try run.fault("kill n2", ["n2"], 2_000..<2_500)
        try run.fault("slow n1 n2 1ms", ["n1>n2"], 12_000..<13_000)
        #expect(run.gaps == [8_001] && run.analysis.writes.outages.map(\.fault) == [nil])
        let result = try run.result("writeOutage=4s")
        #expect(result.status == .violated && result.evidence == "600 writes, 1 outage")
    }

    @Test
    func `an election and its outage belong to one fault, and quorum losses do not split them`()
        throws
    {
        var run = Run { time, _ in
            time < 1_000 ? .write() : time < 7_000 ? .timeout : .write(term: 3)
        }
        try run.fault("slow n1 n2 1ms", ["n1>n2", "n2>n1"], 1_000..<20_000)
        try run.fault("kill n1", ["n1"], 1_000..<13_000)
        for time: Int64 in [3_000, 5_000] { try run.fault("pause n2", ["n2"], time..<time + 100) }
        run.leads("n2", 3, at: 7_000)
        let analysis = run.analysis
        #expect(analysis.outages.map { $0.vacancy != nil } == [false, true, false, false])
        #expect(analysis.outages.map(\.writeOutage?.gap) == [0, 6_001 * Run.millisecond, 0, 0])
        #expect(try run.result("writeOutage=3s").observed.description == "5.8 s")
        #expect(try run.result("newLeaderWithin.p50=9s").evidence == "1 election")
    }

    @Test(arguments: [false, true])
    func `a leader that is followed leads, even while requests fail`(isCutOff: Bool) throws {
        var run = Run { time, _ in
            time < 2_000 ? .write() : time < 5_000 ? .timeout : .write(term: 3)
        }
        try run.fault(
            isCutOff ? "cut c1 n1" : "slow-disk n1 6s",
            [isCutOff ? "c1>n1" : "n1"],
            2_000..<9_000
        )
        run.leads("n2", 3, at: 5_000)
        #expect(run.analysis.elections.map(\.length) == [50 * Run.millisecond])
        #expect(run.analysis.writes.outages.contains { $0.length >= 3_000 * Run.millisecond })
    }

    @Test func `empty deletes neither end an outage nor create one`() {
        let period: Range<Int64> = 3_000..<9_000
        let refused = Run { time, _ in
            !period.contains(time)
                ? .write() : time % 100 == 0 ? .error("no space") : .emptyDelete()
        }
        #expect(refused.gaps == [6_001])
        #expect(Run { time, _ in period.contains(time) ? .emptyDelete() : .write() }.gaps == [])
    }

    @Test(arguments: ["writeOutage=1s", "writeOutage.p90=1s"])
    func `a limit needs a write, and no outage`(limit: String) throws {
        let calm = try Run(every: 500) { _, _ in .write() }.result(limit)
        #expect(
            calm.status == .holds && calm.isApplicable && calm.evidence == "40 writes, 0 outages"
        )
        #expect(try Run { _, _ in .emptyDelete() }.result(limit).status == .inconclusive)
        #expect(try Run { _, _ in .error("no space") }.result(limit).status == .violated)
        #expect(
            try Run { time, _ in time < 18_000 ? .write() : .timeout }.result(limit).status
                == .violated
        )
    }

    @Test func `an outage that outlasts the requests is undecided within its limit`() throws {
        let run = Run { time, _ in time < 18_000 ? .write() : .timeout }
        #expect(try run.result("writeOutage=4s").status == .inconclusive)
    }

    @Test(arguments: [
        "key not found", "session is expired", "revision of auth store is old",
        "lease already exists",
    ])
    func `an error that cannot answer a put is a failure`(error: String) {
        #expect(
            Run { time, _ in (8_000..<16_000).contains(time) ? .error(error) : .write() }.gaps == [
                8_001
            ]
        )
    }

    @Test func `a member that hangs fails its share, although its clients send less`() throws {
        var run = Run { time, member in
            member != 3 || !(6_000..<12_000).contains(time)
                ? .write() : time % 600 == 40 ? .timeout : .unsent
        }
        try run.fault("isolate n3", ["n3>n1", "n3>n2"], 6_000..<12_000)
        let total = run.analysis.outages[0].failedRequests.total
        #expect(total.failed == 10 && total.requests == 210 && total.text == "33.3%")
    }

    @Test func `an election without an end is undecided within its limit`() throws {
        var run = Run { time, _ in time < 18_000 ? .write() : .timeout }
        try run.fault("kill n1", ["n1"], 18_000..<20_000)
        run.leads("", 2, at: 18_000)
        #expect(try run.result("newLeaderWithin=8s").status == .inconclusive)
    }

    @Test func `a limit below the resolution is undecided`() throws {
        let stalled = Run { time, _ in
            .write(after: (5_000..<5_090).contains(time) ? 5_090 - time : 1)
        }
        #expect(stalled.gaps == [])
        #expect(try stalled.result("writeOutage=40ms").status == .inconclusive)
        #expect(try stalled.result("writeOutage.p50=40ms").status == .inconclusive)
        #expect(try stalled.result("writeOutage=200ms").status == .holds)
        let sparse = Run(every: 2_000) { _, _ in .write() }
        #expect(try sparse.result("writeOutage=1s").status == .inconclusive)
    }

    @Test(arguments: [20, 400])
    func `an isolated member fails its requests and causes no outage`(step: Int) throws {
        var random = SeededRandom(seed: 1)
        var run = Run(every: step) { time, member in
            if member == 3, (6_000..<12_000).contains(time) { return .timeout }
            return random.below(2) == 0 ? .write() : .error("etcdserver: requested lease not found")
        }
        try run.fault("isolate n3", ["n3>n1", "n3>n2"], 6_000..<12_000)
        #expect(run.gaps == [])
        let failed = run.analysis.outages[0].failedRequests
        #expect(
            failed.total.text == "33.3%"
                && failed.members.mapValues(\.share) == ["n1": 0, "n2": 0, "n3": 1]
        )
        #expect(try run.result("failedRequests=10%").status == .holds)
        #expect(try run.result("failedRequests=9.9%").status == .violated)
        #expect(try !run.result("newLeaderWithin=1s").isApplicable)
    }

    @Test func `a program's time without an action lasts to the end of the load`() {
        var run = Run(every: 1_000) { _, _ in .write() }
        for time: Int64 in [1_000, 2_000] {
            run.event(
                "program",
                [("instance", "app1"), ("kind", "act"), ("text", "ledger")],
                at: time
            )
        }
        run.event("phase", [("name", "recovery")], at: 20_000)
        #expect(run.analysis.program.longestGap?.length == 18_000 * Run.millisecond)
    }

    @Test(arguments: [130, 900])
    func `a run's usual latency is no outage`(latency: Int64) throws {
        #expect(Run { _, _ in .write(after: latency) }.gaps == [])
        #expect(Run { time, _ in .write(after: time < 9_000 ? 1 : latency) }.gaps == [])
    }

    @Test(arguments: [1, 120, 400])
    func `added latency never makes a violated limit hold`(latency: Int64) throws {
        var random = SeededRandom(seed: 1)
        let run = Run { time, _ in
            (3_000..<4_500).contains(time) || (9_000..<10_200).contains(time)
                ? .timeout : .write(after: latency + Int64(random.below(Int(latency / 4) + 1)))
        }
        #expect(run.gaps.count == 2)
        #expect(try run.result("writeOutage.p50=500ms").status == .violated)
    }

    @Test func `a gap above the limit is an outage, although every write is slow then`() throws {
        let run = Run { time, _ in
            .write(after: (5_000..<15_000).contains(time) ? 6_000 - (time - 5_000) % 3_000 : 1)
        }
        #expect(try run.result("writeOutage=2s").status == .violated)
    }

    @Test func `a load balancer with one dead backend has only short gaps beside its real outage`()
    {
        var random = SeededRandom(seed: 1)
        var run = Run(every: 33) { time, member in
            guard member == 1 else { return .unsent }
            return random.below(3) == 0 || (8_000..<11_000).contains(time) ? .timeout : .write()
        }
        run.history.hasForeignWrites = true
        #expect(run.gaps.count { $0 > 700 } == 1 && run.gaps.contains { $0 >= 3_000 })
    }

    @Test func `a leader that nobody replaces exceeds the limit while it is frozen`() throws {
        var run = Run { time, _ in (2_000..<8_000).contains(time) ? .timeout : .write() }
        try run.fault("pause n1", ["n1"], 2_000..<8_000)
        #expect(
            run.analysis.elections.isEmpty
                && run.analysis.outages[0].leadership == .kept(member: "n1")
        )
        for limit in ["newLeaderWithin=2s", "newLeaderWithin.p50=2s"] {
            #expect(try run.result(limit).status == .violated)
        }
        #expect(try run.result("newLeaderWithin=7s").observed.description == "6.0 s")
    }

    @Test func `a leader with a closed client port leads while it commits`() throws {
        var run = Run { time, member in
            member == 1 && time > 2_000 ? .error("unavailable") : .write(term: time < 9_000 ? 2 : 3)
        }
        run.leads("", 2, at: 2_000)
        run.leads("n2", 3, at: 9_020)
        #expect(try #require(run.analysis.elections.first).length <= 60 * Run.millisecond)
    }

    @Test func `a member that died by itself is named, and excludes no time`()
        throws
    {
        var run = Run { time, _ in (9_000..<14_000).contains(time) ? .timeout : .write() }
        run.event(
            "member",
            [("member", "n2"), ("state", "exited"), ("detail", "SIGKILL")],
            at: 7_000
        )
        try run.fault("kill n3", ["n3"], 9_000..<14_000)
        run.event("caughtUp", [("member", "n3")], at: 14_500)
        #expect(try run.result("writeOutage=4s").status == .violated)
        let evaluation = RunEvaluation(analysis: run.analysis, outcome: CheckOutcome())
        #expect(run.analysis.exits.map(\.process) == ["n2"])
        expectWording([evaluation.sentence])
        #expect(RunOverview(of: evaluation).events[0].redundancy == .notObserved)
    }

    @Test func `a stop from outside the lab is named, and ends with the next start`() throws {
        var run = Run { time, _ in (9_000..<14_000).contains(time) ? .timeout : .write() }
        for (state, time) in [("stopping", Int64(2_000)), ("exited", 2_000), ("started", 3_000)] {
            run.event(
                "member",
                [("member", "n2"), ("state", state), ("external", "yes")],
                at: time
            )
        }
        try run.fault("kill n3", ["n3"], 9_000..<14_000)
        #expect(run.analysis.exits.map(\.process) == ["n2"])
        #expect(try run.result("writeOutage=4s").status == .violated)
    }

    @Test func `short pauses of the leader do not lower a percentile of elections`() throws {
        var run = Run { time, _ in .write(term: time < 15_000 ? 2 : 3) }
        for time: Int64 in [1_000, 3_000, 5_000] {
            try run.fault("pause n1", ["n1"], time..<time + 300)
        }
        try run.fault("kill n1", ["n1"], 12_000..<19_000)
        #expect(run.analysis.vacancies.count == 4)
        run.leads("n2", 3, at: 15_000)
        #expect(try run.result("newLeaderWithin.p50=1s").status == .violated)
    }

    @Test func `without an election, a percentile covers every time without a leader`() throws {
        var run = Run { _, _ in .write() }
        for time: Int64 in [1_000, 3_000, 5_000] {
            try run.fault("pause n1", ["n1"], time..<time + 400)
        }
        try run.fault("pause n1", ["n1"], 8_000..<9_000)
        #expect(try run.result("newLeaderWithin.p50=600ms").status == .holds)
    }

    @Test func `a pause whose end is noticed late is one outage`() throws {
        var run = Run { time, _ in (4_000..<5_000).contains(time) ? .timeout : .write() }
        try run.fault("pause n1", ["n1"], 4_000..<5_070)
        #expect(run.gaps.count == 1)
    }

    @Test func `outages in quick succession are all listed`() {
        let run = Run(every: 33) { time, _ in
            time > 1_000 && time < 18_000 && time % 1_200 >= 100 ? .timeout : .write()
        }
        #expect(run.gaps.count { $0 > 1_000 } == 14)
    }

    @Test func `an outage belongs to a fault until its recovery ends`() throws {
        var run = Run { time, member in
            let isStalled = (8_000..<8_500).contains(time) || (14_000..<14_500).contains(time)
            let isAway = member == 3 && (2_000..<10_000).contains(time)
            return isStalled || isAway ? .timeout : .write()
        }
        try run.fault("pause n3", ["n3"], 2_000..<4_000)
        #expect(run.analysis.writes.outages.map(\.fault) == [0, nil])
    }

    @Test(arguments: ["kill @all", "pause @all", "power-loss @all"], [Int64(10), 200])
    func `a fault that stops all members explains an outage without a known leader`(
        fault: String,
        lag: Int64
    ) throws {
        var run = Run { time, _ in (4_000..<6_500).contains(time) ? .timeout : .write(term: 0) }
        run.history.events = []
        try run.fault("empty-disk n3", ["n3"], 2_000..<4_000)
        try run.fault(fault, ["n1", "n2", "n3"], 4_000 + lag..<6_000)
        // After more than the resolution, the outage had begun without it.
        #expect(run.analysis.writes.outages.map(\.fault) == [lag < 100 ? 1 : 0])
    }

    @Test func `a fault counts failed requests until an outage with another cause ends`() throws {
        var run = Run { time, _ in (1_000..<9_000).contains(time) ? .timeout : .write() }
        try run.fault("kill n1", ["n1"], 1_000..<2_000)
        try run.fault("kill n2", ["n2"], 3_000..<4_000)
        try run.fault("pause n3", ["n3"], 8_000..<8_500)
        // One request every 20 ms, from its start until the next fault.
        #expect(run.analysis.outages[1].failedRequests.total.failed == 250)
    }

    @Test func `requests that hang until the end of the load fail their share`() throws {
        var run = Run { time, _ in time < 15_000 ? .write() : .unsent }
        run.history.header = [.init("clientTimeout", "5000000000")]
        for member: Int16 in 0..<3 {
            run.request(.silence(5_000), to: member, at: 15_000 * Run.millisecond)
        }
        run.event("loadEnd", [], at: 20_000)
        #expect(abs(run.analysis.failedRequests.total.share - 0.25) < 0.01)
    }

    @Test(arguments: [false, true])
    func `an outage without a fault is undecided on an overloaded machine`(isBusy: Bool) throws {
        var run = Run { time, _ in (4_000..<10_000).contains(time) ? .timeout : .write() }
        for time in stride(from: Int64(4_500), to: isBusy ? 10_000 : 5_000, by: 1_000) {
            run.event("delay", [("place", "the canary"), ("length", "120000000")], at: time)
        }
        #expect(try run.result("writeOutage=2s").status == (isBusy ? .inconclusive : .violated))
    }

    @Test func `a second fault takes no time from the share of the first`() throws {
        var run = Run { time, _ in (2_000..<3_000).contains(time) ? .timeout : .write() }
        try run.fault("kill n3", ["n3"], 2_000..<12_000)
        try run.fault("cut n3 n2", ["n3>n2"], 3_000..<11_000)
        let row = run.analysis.outages[0]
        #expect(abs(row.failedRequests.application.share - 0.1) < 0.01 && row.sharesFailures)
    }

    @Test func `a freeze from outside the lab is named`() {
        var run = Run { _, _ in .write() }
        run.event(
            "member",
            [("member", "n2"), ("state", "paused"), ("external", "yes")],
            at: 4_000
        )
        let overview = RunOverview(
            of: RunEvaluation(analysis: run.analysis, outcome: CheckOutcome())
        )
        #expect(overview.findings.map(\.kind) == [.externalPause])
    }

    @Test func `a pause that a restart ended excuses no later outage`() throws {
        var run = Run { time, _ in (9_000..<15_000).contains(time) ? .timeout : .write() }
        try run.fault("pause n2 n3", ["n2", "n3"], 1_000..<19_000)
        for name in ["n2", "n3"] {
            for state in ["killed", "exited", "started"] {
                run.event("member", [("member", name), ("state", state)], at: 3_000)
            }
        }
        run.history.events.sort { $0.time < $1.time }
        #expect(try run.result("writeOutage=3s").status == .violated)
    }

    @Test(arguments: [
        ("full-disk n2 n3", RunStatus.holds), ("full-disk n2 n3 --file db", .inconclusive),
        ("slow-disk n2 n3 1s", .violated),
    ])
    func `a disk fault takes the quorum away only if it is known to stop all writes`(
        fault: String,
        status: RunStatus
    ) throws {
        var run = Run { time, _ in (4_000..<9_000).contains(time) ? .timeout : .write() }
        try run.fault(fault, ["n2", "n3"], 4_000..<9_000)
        #expect(try run.result("writeOutage=2s").status == status)
    }

    @Test(arguments: ["writeOutage=5s", "newLeaderWithin=5s", "writeOutage.p50=5s"])
    func `a gap that only the final heal ends is undecided`(limit: String) throws {
        var run = Run { time, _ in (15_000..<18_000).contains(time) ? .timeout : .write() }
        try run.fault("pause n1", ["n1"], 15_000..<18_000)
        #expect(try run.result(limit).status == .holds)
        run.event("phase", [("name", "recovery")], at: 17_990)
        #expect(try run.result(limit).status == .inconclusive)
    }

    @Test(arguments: [
        (["unavailable"], "0%"), (["timeout"], "33.3%"), (["unavailable", "timeout"], "50.0%"),
        (["unavailable", "unavailable", "unavailable"], "83.4%"),
    ])
    func `an application skips a member without a connection, but not one that hangs`(
        errors: [String],
        share: String
    ) throws {
        var run = Run { time, member in
            member <= errors.count && (5_900..<12_000).contains(time)
                ? .error(errors[member - 1]) : .write()
        }
        try run.fault("slow n1 n2 1ms", ["n1>n2"], 6_000..<12_000)
        #expect(run.analysis.outages[0].failedRequests.application.text == share)
    }

    @Test(arguments: [
        ("context deadline exceeded", 30, "0%"), ("context deadline exceeded", 6, "33.3%"),
        ("etcdserver: request timed out", 30, "33.3%"),
    ])
    func `an application repeats a write that was never proposed, if it has time left`(
        error: String,
        timeout: Int,
        share: String
    ) throws {
        var run = Run { time, member in member == 3 && time > 1_000 ? .error(error) : .write() }
        run.history.header = [.init("clientTimeout", "\(timeout * 1_000_000_000)")]
        try run.fault("slow n1 n2 1ms", ["n1>n2"], 6_000..<12_000)
        #expect(run.analysis.outages[0].failedRequests.application.text == share)
    }

    /// For half a second reads end with "leader changed", and later ones wait until `resumes`.
    @Test(arguments: [(5_900, 0), (6_450, 0.05)] as [(Int64, Double)])
    func `a read that is repeated in vain counts as failed`(resumes: Int64, share: Double) {
        var run = Run { _, _ in .unsent }
        run.history.header = [.init("clientTimeout", "1000000000")]
        let read = Transaction(success: [.range(RangeStep(key: run.history.symbols.intern("a")))])
        let error = run.history.label("etcdserver: leader changed")
        for time in stride(from: Int64(0), through: 10_000, by: 100) {
            let id = run.history.invoke(
                process: History.firstCanaryProcess,
                member: 0,
                label: 0,
                transaction: read,
                at: time * Run.millisecond
            )
            let end = ((5_500..<resumes).contains(time) ? resumes : time + 1) * Run.millisecond
            if (5_000..<5_500).contains(time) {
                run.history.complete(id, outcome: .fail, error: error, at: end)
            } else {
                let answer = TransactionAnswer(revision: 1, term: 2, results: [.init()])
                run.history.complete(id, with: answer, at: end)
            }
        }
        #expect(abs(run.analysis.failedRequests.application.share - share) < 0.001)
    }

    @Test(arguments: [3, 5])
    func `a restarted winner that is first named in the old term has one election`(term: Int) throws
    {
        var run = Run { time, _ in
            if time < 4_000 { return .write() }
            return time < 6_100 ? .timeout : .write(term: Int64(term))
        }
        try run.fault("kill n2", ["n2"], 1_000..<1_100)
        try run.fault("kill n1", ["n1"], 4_000..<9_000)
        run.leads("n2", 2, at: 6_000)
        run.leads("n2", term, at: 6_050)
        #expect(run.analysis.elections.map(\.term) == [Int64(term)])
    }

    @Test func `a row has all failed requests of its time, and only its own new terms`() throws {
        var run = Run { time, _ in
            time < 4_000 ? .write() : time < 6_500 ? .timeout : .write(term: 3)
        }
        try run.fault("slow n1 n2 5ms", ["n1>n2"], 1_000..<8_000)
        try run.fault("kill @all", ["n1", "n2", "n3"], 4_000..<6_000)
        run.leads("n2", 3, at: 6_500)
        #expect(run.analysis.outages.map(\.failedRequests.application.text) == ["35.7%", "99.2%"])
        #expect(run.analysis.outages.map(\.otherFaults) == [[1], [0]])
        #expect(run.analysis.outages.map(\.termsBurnt) == [0, 1])
    }

    @Test(
        arguments: [(1_000, ["keptLease"]), (3_000, []), (10_000, ["expiredLease"])]
            as [(Int64, [String])]
    )
    func `a frozen controller-manager keeps its lease only for the lease's duration`(
        freeze: Int64,
        findings: [String]
    ) {
        var run = Run { _, _ in .write() }
        run.history.header = [
            .init("components", "cm"), .init("controllerLease", "4000000000 2000000000"),
        ]
        for (change, time) in [
            ("acquiredLease", 0), ("paused", 4_000), ("resumed", 4_000 + freeze),
        ] {
            run.event("component", [("component", "cm"), ("change", change)], at: time)
        }
        let overview = RunOverview(
            of: RunEvaluation(analysis: run.analysis, outcome: CheckOutcome())
        )
        #expect(overview.findings.map(\.kind.rawValue) == findings)
    }
}
