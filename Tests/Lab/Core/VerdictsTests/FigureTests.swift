import Basics
import Faults
import Histories
import Testing
import Verdicts

/// Three members, of which n1 leads in term 2, and 20 s of requests to each in turn.
///
/// Times are milliseconds.
private struct Run {
    enum Reply {
        case write(term: Int64 = 2, after: Int64 = 1)
        case emptyDelete(after: Int64 = 1)
        case error(String)
        case timeout, unsent
    }

    static let millisecond: Int64 = 1_000_000
    var history = History()

    init(every step: Int = 20, _ reply: (_ time: Int64, _ member: Int) -> Reply) {
        for name in ["n1", "n2", "n3"] { _ = self.history.member(name) }
        self.leads("n1", 2, at: 0)
        for (index, time) in stride(from: Int64(0), to: 20_000, by: step).enumerated() {
            self.request(
                reply(time, index % 3 + 1),
                to: Int16(index % 3),
                at: time * Self.millisecond
            )
        }
    }

    mutating func request(_ reply: Reply, to member: Int16, at call: Int64) {
        if case .unsent = reply { return }
        let key = self.history.symbols.intern("a")
        var step = Step.put(key: key, value: key, lease: 0, wantsPrevious: false)
        if case .emptyDelete = reply {
            step = .delete(
                key: self.history.symbols.intern("b"),
                rangeEnd: nil,
                wantsPrevious: false
            )
        }
        let id = self.history.invoke(
            process: 0,
            member: member,
            label: 0,
            transaction: Transaction(success: [step]),
            at: call
        )
        func answer(_ term: Int64, _ wait: Int64) {
            let answer = TransactionAnswer(revision: Int64(id) + 2, term: term, results: [.init()])
            self.history.complete(id, with: answer, at: call + wait * Self.millisecond)
        }
        switch reply {
        case .unsent: break
        case .write(let term, let wait): answer(term, wait)
        case .emptyDelete(let wait): answer(2, wait)
        case .error(let text):
            self.history.complete(id, outcome: .fail, error: self.history.label(text), at: call + 1)
        case .timeout:
            self.history.complete(id, outcome: .fail, error: 0, at: call + 200 * Self.millisecond)
        }
    }

    mutating func event(_ name: String, _ fields: [(String, String)], at time: Int64) {
        self.history.events.append(
            LabEvent(
                time: time * Self.millisecond,
                name: name,
                fields: fields.map { .init($0, $1) }
            )
        )
    }

    mutating func leads(_ member: String, _ term: Int, at time: Int64) {
        self.event("leader", [("member", member), ("term", "\(term)")], at: time)
    }

    mutating func fault(_ words: String, _ resolved: [String], _ time: Range<Int64>) throws {
        let record = FaultRecord(
            id: self.history.events.count,
            fault: try Fault(parsing: words),
            resolved: resolved,
            requestedStart: time.lowerBound * Self.millisecond,
            requestedEnd: time.upperBound * Self.millisecond
        )
        self.event(
            "fault",
            record.fields(phase: .healed).map { ($0.name, $0.value) },
            at: time.upperBound
        )
    }

    var course: RunCourse { RunCourse(of: self.history) }
    var gaps: [Int64] { self.course.writes.outages.map { $0.gap / Self.millisecond } }

    /// The result of one limit, as a header spells it.
    func result(_ limit: String) throws -> ExpectationResult {
        var history = self.history
        history.header = [.init("expected", limit)]
        let held = try #require(Expectations.recorded(in: history)).expectations
        let results = Judgement(of: history, held: held, effort: .brief).results
        return try #require(results.first { limit.hasPrefix("\($0.name)=") })
    }
}

@Suite struct FigureTests {
    @Test func `a hang long after a fault counts, and has no fault`() throws {
        var run = Run { time, _ in (8_000..<16_000).contains(time) ? .timeout : .write() }
        try run.fault("kill n2", ["n2"], 2_000..<2_500)
        try run.fault("slow n1 n2 1ms", ["n1>n2"], 12_000..<13_000)
        #expect(run.gaps == [8_020] && run.course.writes.outages.map(\.fault) == [nil])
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
        let course = run.course
        #expect(course.outages.map { $0.vacancy != nil } == [false, true, false, false])
        #expect(course.outages.map(\.writeOutage?.gap) == [0, 6_020 * Run.millisecond, 0, 0])
        #expect(try run.result("writeOutage=3s").observed == "5.82s")
        #expect(try run.result("newLeaderWithin.p50=9s").evidence == "1 election")
    }

    @Test(arguments: [(false, Int64(3_000)), (true, 50)])
    func `an election starts when the leader stops serving clients that reach it`(
        isCutOff: Bool,
        length: Int64
    ) throws {
        var run = Run { time, _ in
            time < 2_000 ? .write() : time < 5_000 ? .timeout : .write(term: 3)
        }
        try run.fault(
            isCutOff ? "cut c1 n1" : "slow-disk n1 6s",
            [isCutOff ? "c1>n1" : "n1"],
            2_000..<9_000
        )
        run.leads("n2", 3, at: 5_000)
        #expect(run.course.elections.map(\.length) == [length * Run.millisecond])
    }

    @Test func `empty deletes neither end an outage nor create one`() {
        let period: Range<Int64> = 3_000..<9_000
        let refused = Run { time, _ in
            !period.contains(time)
                ? .write() : time % 100 == 0 ? .error("no space") : .emptyDelete()
        }
        #expect(refused.gaps == [6_020])
        #expect(Run { time, _ in period.contains(time) ? .emptyDelete() : .write() }.gaps == [])
        let slowOnce = Run { time, _ in
            period.contains(time) ? .emptyDelete(after: time == 5_000 ? 400 : 1) : .write()
        }
        #expect(slowOnce.gaps == [400])
        let brief = Run { time, _ in
            (3_000..<4_000).contains(time) ? .emptyDelete(after: time == 3_440 ? 120 : 1) : .write()
        }
        #expect(brief.gaps.allSatisfy { $0 <= 120 })
    }

    @Test(arguments: ["writeOutage=1s", "writeOutage.p90=1s"])
    func `a limit needs a write, and no outage`(limit: String) throws {
        let calm = try Run(every: 2_000) { _, _ in .write() }.result(limit)
        #expect(
            calm.status == .holds && calm.isApplicable && calm.evidence == "10 writes, 0 outages"
        )
        #expect(try Run { _, _ in .error("no space") }.result(limit).status == .inconclusive)
        #expect(
            try Run { time, _ in time < 18_000 ? .write() : .timeout }.result(limit).status
                == .violated
        )
    }

    @Test(arguments: [(Int64(20_100), RunStatus.holds), (48_000, .inconclusive)])
    func `an outage that outlasts the load may last until the next write`(
        write: Int64,
        status: RunStatus
    ) throws {
        var run = Run { time, _ in time < 18_000 ? .write() : .timeout }
        run.event("phase", [("name", "final")], at: write)
        run.request(.write(), to: 0, at: write * Run.millisecond)
        let result = try run.result("writeOutage=4s")
        #expect(result.status == status)
    }

    @Test(arguments: [
        "key not found", "session is expired", "revision of auth store is old",
        "lease already exists",
    ])
    func `an error that cannot answer a put is a failure`(error: String) {
        #expect(
            Run { time, _ in (8_000..<16_000).contains(time) ? .error(error) : .write() }.gaps == [
                8_020
            ]
        )
    }

    @Test func `a member that hangs fails its share, although its clients send less`() throws {
        var run = Run { time, member in
            member != 3 || !(6_000..<12_000).contains(time)
                ? .write() : time % 600 == 40 ? .timeout : .unsent
        }
        try run.fault("isolate n3", ["n3>n1", "n3>n2"], 6_000..<12_000)
        let total = run.course.outages[0].failedRequests.total
        #expect(total.failed == 10 && total.requests == 210 && total.text == "33.3%")
    }

    @Test func `an election without an end is undecided within its limit`() throws {
        var run = Run { time, _ in time < 18_000 ? .write() : .timeout }
        try run.fault("kill n1", ["n1"], 18_000..<20_000)
        run.leads("", 2, at: 18_000)
        #expect(try run.result("newLeaderWithin=8s").status == .inconclusive)
    }

    @Test func `a short wait is an outage if it exceeds the limit`() throws {
        let run = Run(every: 100) { time, _ in .write(after: time == 5_000 ? 80 : 1) }
        #expect(run.gaps == [])
        let stalled = Run { time, _ in
            .write(after: (5_000..<5_090).contains(time) ? 5_090 - time : 1)
        }
        #expect(stalled.gaps == [])
        #expect(try stalled.result("writeOutage=40ms").status == .violated)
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
        let failed = run.course.outages[0].failedRequests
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
        #expect(run.course.program.longestGap?.length == 18_000 * Run.millisecond)
    }

    @Test func `slow responses to other requests do not add up to a write outage`() throws {
        let run = Run { time, _ in time % 2_000 == 0 ? .write(after: 130) : .emptyDelete(after: 130)
        }
        #expect(try #require(run.course.writes.outages.map(\.gap).max()) <= 260 * Run.millisecond)
    }

    @Test func `a low rate does not split timeouts in a row`() {
        var run = Run(every: 1_000) { time, _ in
            (5_000..<13_000).contains(time) ? .timeout : .write()
        }
        // All but the last become reads.
        let read = Step.range(RangeStep(key: run.history.symbols.intern("a")))
        for id in 5..<12 { run.history.steps[run.history.operations[id].success.lowerBound] = read }
        #expect(run.course.writes.outages.map { $0.gap >= 7_000 * Run.millisecond } == [true])
    }
}
