import Faults
import Histories
import LabEvents
import Testing
import Timelines
import Verdicts

/// The times of a cluster with roles and client processes, in milliseconds.
@Suite struct UnknownTimeTests {
    private static let millisecond = TimedRun.millisecond

    private func system(failing: Range<Int64>, silent: Range<Int64> = 0..<0) -> TimedRun {
        var run = TimedRun { time, _ in
            if silent.contains(time) { return .unsent }
            return failing.contains(time) ? .error("not leader") : .write(term: 0)
        }
        run.history.header = [.init("system", "toy")]
        return run
    }

    /// The results of some limits, which must be the same for the longest time and for a high percentile.
    private func results(
        _ run: TimedRun,
        _ subject: PercentileLimit.Subject,
        _ limits: Int64...
    ) throws -> [RunStatus] {
        let analysis = run.analysis
        let samples = TimeSamples(of: analysis)
        return try limits.map { $0 * Self.millisecond }.map { limit in
            let status = TimeLimit(subject: subject, limit: limit).check(analysis).status
            let percentile = try #require(PercentileLimit(name: "\(subject).p99", limit: limit))
            #expect(
                percentile.result(of: TimeSamples(pooling: [samples, samples])).status == status
            )
            return status
        }
    }

    @Test(arguments: [0..<0, 2_000..<6_000] as [Range<Int64>])
    func `an isolated claimant stays on the timeline, and its time is unknown`(
        failing: Range<Int64>
    ) throws {
        var run = self.system(failing: failing)
        try run.fault("isolate n1", ["n1>n2", "n2>n1", "n1>n3", "n3>n1"], 2_000..<9_000)
        run.leads("n2", 3, at: 6_000)
        #expect(try self.results(run, .newLeaderWithin, 1_000, 4_100) == [.inconclusive, .holds])
        let analysis = run.analysis
        #expect(analysis.timeline.leaders.map(\.member) == ["n1", "n2"])
        #expect(analysis.elections.map(\.lengthText) == ["up to 4.0 s"])
        let limit = TimeLimit(subject: .newLeaderWithin, limit: 5_000 * Self.millisecond)
        #expect(limit.check(analysis).observed.description == "up to 4.0 s")
        #expect(analysis.elections.map(\.fault) == [0])
        #expect(
            (analysis.timeToFirst(.write, after: analysis.outages[0]) == nil) == failing.isEmpty
        )
        #expect(analysis.writes.outages.isEmpty == failing.isEmpty)
    }

    @Test(arguments: [0..<0, 2_000..<6_000] as [Range<Int64>])
    func `a primary without its only standby leads while it acknowledges writes`(
        failing: Range<Int64>
    ) throws {
        var run = self.system(failing: failing)
        run.event("voters", [("members", "n1,n2")], at: 0)
        try run.fault("isolate n2", ["n1>n2", "n2>n1"], 2_000..<6_000)
        #expect(
            try self.results(run, .newLeaderWithin, 2_000) == [
                failing.isEmpty ? .holds : .inconclusive
            ]
        )
    }

    @Test(
        arguments: [(.role("replica"), "a"), (.silent, "a"), (.unknown, nil)]
            as [(RoleTracker.Answer, String?)]
    )
    func `a failed role command ends a claim only if it also fails on followers`(
        follower: RoleTracker.Answer,
        leader: String?
    ) {
        var tracker = RoleTracker()
        tracker.take(.role("primary"), from: "a")
        tracker.take(follower, from: "b")
        tracker.take(.unknown, from: "a")
        #expect(tracker.leader == leader)
    }

    @Test func `a replaced leader whose role command fails does not return`() {
        var tracker = RoleTracker()
        tracker.take(.role("primary"), from: "a")
        tracker.take(.role("replica"), from: "b")
        tracker.take(.role("primary"), from: "b")
        tracker.take(.unknown, from: "a")
        tracker.take(.down, from: "b")
        #expect(tracker.leader == nil)
    }

    @Test(arguments: [(true, RunStatus.violated), (false, .inconclusive)])
    func `failures at followers do not show that the leader was unable to write`(
        isLeaderAsked: Bool,
        status: RunStatus
    ) throws {
        var run = TimedRun { time, member in
            guard member == 1 else { return .error("not leader") }
            if (2_000..<4_000).contains(time), !isLeaderAsked { return .unsent }
            return (2_000..<4_300).contains(time) ? .error("busy") : .write(term: 0)
        }
        run.history.header = [.init("system", "toy")]
        #expect(try self.results(run, .writeOutage, 1_000) == [status])
    }

    @Test(arguments: [
        (true, false, RunStatus.violated), (false, false, .inconclusive), (false, true, .violated),
    ])
    func `an outage without an end is uncertain while a running member gets no request`(
        isLeaderAsked: Bool,
        isLeaderDown: Bool,
        status: RunStatus
    ) throws {
        var run = TimedRun { time, member in
            guard member == 1 else { return .error("not leader") }
            if time >= 17_300, !isLeaderAsked { return .unsent }
            return time >= 17_000 ? .error("busy") : .write(term: 0)
        }
        run.history.header = [.init("system", "toy")]
        if isLeaderDown {
            run.event("member", [("member", "n1"), ("state", "exited")], at: 17_300)
        }
        #expect(try self.results(run, .writeOutage, 1_000) == [status])
    }

    @Test func `a removed member puts no outage in doubt`() throws {
        var run = TimedRun { time, member in
            if member == 3, time >= 5_000 { return .unsent }
            return time >= 17_000 ? .error("busy") : .write()
        }
        for (time, names) in [(0, ["n1", "n2", "n3"]), (5_000, ["n1", "n2"])] {
            let entries = names.map {
                RosterEvent.Entry(member: $0, isLearner: false, kind: "etcd", version: "")
            }
            run.history.events.append(
                RosterEvent(entries: entries).event(at: Int64(time) * Self.millisecond)
            )
        }
        #expect(try self.results(run, .writeOutage, 1_000) == [.violated])
    }

    @Test(arguments: [(false, RunStatus.inconclusive), (true, .violated)])
    func `a long time without requests may divide an outage, unless the member was down`(
        isDown: Bool,
        status: RunStatus
    ) throws {
        var run = TimedRun { time, member in
            guard member == 1 else { return .error("not leader") }
            if (6_000..<8_000).contains(time) { return .unsent }
            return (2_000..<12_000).contains(time) ? .error("busy") : .write(term: 0)
        }
        run.history.header = [.init("system", "toy")]
        if isDown {
            run.event("member", [("member", "n1"), ("state", "exited")], at: 6_000)
            run.event("member", [("member", "n1"), ("state", "running")], at: 8_000)
        }
        #expect(
            try self.results(run, .writeOutage, 3_000, 5_000, 9_000) == [.violated, status, status]
        )
    }

    /// An outage from 2 s to 8 s, and a read of files that begins at 3.9 s; in milliseconds.
    private func system(readingFor length: Int64?, downtime: Int64?) -> TimedRun {
        var run = self.system(failing: 2_000..<8_000)
        var fields = [("member", "n1")]
        if let length { fields.append(("length", "\(length * Self.millisecond)")) }
        if let downtime { fields.append(("downtime", "\(downtime * Self.millisecond)")) }
        run.event("fileRead", fields, at: 3_900)
        return run
    }

    private static let reads: [(length: Int64?, downtime: Int64?, status: RunStatus)] = [
        (4_000, 0, .inconclusive), (4_000, 2_000, .inconclusive), (nil, 0, .inconclusive),
        (4_000, 5_000, .violated), (4_000, nil, .violated), (nil, nil, .violated),
    ]

    @Test(arguments: reads)
    func `an outage is in doubt if the member could have run without the read of its files`(
        length: Int64?,
        downtime: Int64?,
        status: RunStatus
    ) throws {
        var run = self.system(readingFor: length, downtime: downtime)
        // A delay during the read counts only once.
        run.event("delay", [("place", "client c1"), ("length", "450000000")], at: 7_000)
        #expect(try self.results(run, .writeOutage, 1_700, 5_000) == [.violated, status])
    }

    @Test func `a read of files after the load delays the final heal`() {
        var run = self.system(readingFor: 4_000, downtime: 60_000)
        run.event("loadEnd", [], at: 5_000)
        #expect(run.analysis.startDelays == [5_000 * Self.millisecond..<7_900 * Self.millisecond])
    }

    @Test func `an outage is in doubt if the lab has lost the record of its delays`() {
        var run = self.system(failing: 2_000..<8_000)
        run.event("doubt", [("reason", "labFailure"), ("text", "No delays.")], at: 9_000)
        // A set pools no samples of an Inconclusive run.
        let limit = TimeLimit(subject: .writeOutage, limit: 5_000 * Self.millisecond)
        #expect(limit.check(run.analysis).status == .inconclusive)
    }

    @Test func `requests that fail while the lab reads files violate no limit`() {
        let run = self.system(readingFor: 4_000, downtime: 0)
        // Of all requests, 30% fail, and 10% outside the read.
        let statuses: [String: RunStatus] = ["5%": .violated, "20%": .inconclusive, "35%": .holds]
        for (limit, status) in statuses {
            var expectations = Expectations()
            expectations.linearizable = false
            expectations.failedRequests = FailureLimit(limit)
            let evaluation = RunEvaluation(of: run.history, against: expectations)
            #expect(evaluation.results.first { $0.name == .failedRequests }?.status == status)
            #expect(evaluation.caveats.map(\.kind) == [.delayedStart])
            let advisesFewerFiles = evaluation.remarks.contains { $0.hasSuffix("fewer files.") }
            #expect(advisesFewerFiles == (status == .inconclusive))
        }
    }

    /// The delay does not explain why a fault of 9 s lasts only 4 s.
    @Test(arguments: [(Int64(4_000), false), (5_000, true), (9_000, false)])
    func `a late fault that the load cuts short leaves a near limit on failures undecided`(
        length: Int64,
        isShortened: Bool
    ) throws {
        var run = self.system(failing: 16_000..<20_000)
        try run.fault("kill n1", ["n1"], 16_000..<20_000)
        let fault = try #require(run.history.faults.first)
        let delay = FaultDelayEvent(
            of: fault,
            plannedAt: 14_500 * Self.millisecond,
            lasting: length * Self.millisecond
        )
        run.history.events.append(try #require(delay).event(at: fault.start))
        run.event("loadEnd", [], at: 20_000)
        // Of all requests, 20% fail, and 25% would have with another second of the fault.
        let statuses: [String: RunStatus] = [
            "15%": .violated, "23%": isShortened ? .inconclusive : .holds, "30%": .holds,
        ]
        for (limit, status) in statuses {
            var expectations = Expectations()
            expectations.linearizable = false
            expectations.failedRequests = FailureLimit(limit)
            let evaluation = RunEvaluation(of: run.history, against: expectations)
            #expect(evaluation.results.first { $0.name == .failedRequests }?.status == status)
            #expect(evaluation.caveats.map(\.kind).contains(.shortenedSteps) == isShortened)
        }
    }

    @Test(arguments: [(Int64(20_400), RunStatus.holds), (22_000, .inconclusive)])
    func `an operation that outlasts the load leaves a limit on failures undecided`(
        end: Int64,
        status: RunStatus
    ) throws {
        var run = TimedRun { _, _ in .write() }
        try run.fault("replace n3", ["n3"], 19_900..<end)
        run.event("loadEnd", [], at: 20_000)
        var expectations = Expectations()
        expectations.linearizable = false
        expectations.failedRequests = FailureLimit("3%")
        let evaluation = RunEvaluation(of: run.history, against: expectations)
        #expect(evaluation.results.first { $0.name == .failedRequests }?.status == status)
        #expect(evaluation.caveats.map(\.kind).contains(.shortenedSteps) == (status != .holds))
    }

    @Test func `the pause in which old-disk copies files is the lab's time`() throws {
        var run = self.system(failing: 2_000..<6_000)
        try run.fault("old-disk n1", ["n1"], 1_900..<12_000)
        run.event("member", [("member", "n1"), ("state", "paused")], at: 2_000)
        run.event("member", [("member", "n1"), ("state", "running")], at: 6_000)
        let limit = TimeLimit(subject: .writeOutage, limit: 1_000 * Self.millisecond)
        #expect(limit.check(run.analysis).status == .inconclusive)
    }

    @Test func `stalls without a break are an overload`() {
        var run = self.system(failing: 2_000..<8_000)
        for end in stride(from: Int64(2_300), through: 7_000, by: 300) {
            run.event("delay", [("place", "client c1"), ("length", "400000000")], at: end)
        }
        let analysis = run.analysis
        #expect(analysis.writes.outages.map { $0.bounds.least / Self.millisecond } == [1_101])
    }

    @Test func `a member's fault is over when its apiserver is back in the endpoint`() throws {
        var run = TimedRun { _, _ in .write() }
        try run.fault("isolate n3", ["n3>n1", "n1>n3", "n3>n2", "n2>n3"], 2_000..<6_000)
        run.event("endpoint", [("apiserver", "api3"), ("state", "down")], at: 4_000)
        run.event("endpoint", [("apiserver", "api3"), ("state", "up")], at: 13_000)
        #expect(run.analysis.outages.map(\.recoveryTime) == [7_000 * Self.millisecond])
    }

    @Test func `a restart has the failed requests until writes resume`() throws {
        var run = self.system(failing: 2_000..<5_000)
        try run.fault("restart n1", ["n1"], 2_000..<2_100)
        #expect(run.analysis.outages.map(\.failedRequests.total.failed) == [150])
    }

    @Test(arguments: [(Int64(50), RunStatus.violated), (200, .inconclusive)])
    func `only long delays of the lab put a whole outage in doubt`(
        delay: Int64,
        status: RunStatus
    ) throws {
        var run = TimedRun { time, _ in (2_000..<6_000).contains(time) ? .error("busy") : .write() }
        for time in [2_500, 3_500, 4_500] as [Int64] {
            run.event(
                "delay",
                [("place", "the canary"), ("length", "\(delay * Self.millisecond)")],
                at: time
            )
        }
        #expect(try self.results(run, .writeOutage, 2_000) == [status])
    }

    @Test(arguments: [true, false])
    func `steady aborts are an outage, of the canary or of any client`(isCanary: Bool) {
        var history = History()
        history.header = [.init("system", "toy")]
        let step = ValueStep(
            .append,
            key: history.symbols.intern("k"),
            value: history.symbols.intern("v")
        )
        for tick in Int64(0)..<80 {
            let time = tick * History.canaryInterval
            let id = history.invoke(
                process: isCanary ? History.firstCanaryProcess : 0,
                member: history.member("db1"),
                label: 0,
                steps: [step],
                at: time
            )
            if (20..<60).contains(tick) {
                history.complete(
                    id,
                    outcome: .fail,
                    error: history.label(History.aborted),
                    at: time + 1
                )
            } else {
                history.complete(id, with: ValueAnswer(), at: time + 1)
            }
        }
        #expect(
            RunAnalysis(of: history).writes.outages.map { $0.gap / Self.millisecond } == [4_000]
        )
    }

    @Test(arguments: [0..<0, 2_000..<6_000] as [Range<Int64>])
    func `time without a claimant counts although the same member returns`(
        failing: Range<Int64>
    ) throws {
        var run = self.system(failing: failing)
        run.leads("", 2, at: 2_100)
        run.leads("n1", 2, at: 6_300)
        #expect(try self.results(run, .newLeaderWithin, 3_000, 5_000) == [.violated, .holds])
    }

    @Test func `failing writes put a claimant in doubt, but are no failover`() throws {
        let run = self.system(failing: 2_000..<5_000)
        #expect(try self.results(run, .newLeaderWithin, 1_000, 4_000) == [.inconclusive, .holds])
        #expect(run.analysis.vacancies.isEmpty)
    }

    @Test func `a claimant that serves without its replicas leads`() throws {
        var run = self.system(failing: 0..<0)
        try run.fault("kill @followers", ["n2", "n3"], 2_000..<9_000)
        #expect(run.analysis.possibleVacancies.isEmpty)
    }

    @Test func `writes that resume without a claimant show that an election may have ended`() throws
    {
        var run = self.system(failing: 2_000..<4_000)
        try run.fault("kill n1", ["n1"], 2_000..<9_000)
        run.leads("n2", 3, at: 8_000)
        #expect(
            try self.results(run, .newLeaderWithin, 1_000, 4_000, 6_500) == [
                .violated, .inconclusive, .holds,
            ]
        )
    }

    @Test(arguments: [400, 1_800] as [Int64])
    func `a slow role command does not lengthen an election`(delay: Int64) throws {
        var run = self.system(failing: 2_000..<4_000)
        try run.fault("kill n1", ["n1"], 2_000..<9_000)
        let claim = LeaderEvent(member: "n2", term: 3, lag: (delay + 100) * Self.millisecond)
        run.history.events.append(claim.event(at: (4_000 + delay) * Self.millisecond))
        #expect(
            try self.results(run, .newLeaderWithin, 1_800, 1_950, 2_010) == [
                .violated, .inconclusive, .holds,
            ]
        )
    }

    @Test(arguments: [0..<0, 4_000..<8_000] as [Range<Int64>])
    func `the start of a client is unknown time unless other requests fail`(
        silent: Range<Int64>
    ) throws {
        var run = self.system(failing: 2_000..<8_000, silent: silent)
        let id = try #require(
            run.history.operations.lastIndex { $0.call < 4_000 * Self.millisecond }
        )
        run.history.operations[id].ret = 8_000 * Self.millisecond
        run.history.events.append(
            ClientStartEvent(operation: id).event(at: 7_999 * Self.millisecond)
        )
        let middle: RunStatus = silent.isEmpty ? .violated : .inconclusive
        #expect(
            try self.results(run, .writeOutage, 1_500, 4_000, 7_000) == [.violated, middle, .holds]
        )
        #expect(run.history.operationsAsSent.map { $0.ret - $0.call }.max() == Self.millisecond)
    }

    @Test(arguments: [3_000, 5_000] as [Int64])
    func `the start of a client has no weight among failed requests`(end: Int64) throws {
        var run = self.system(failing: 1_900..<2_000, silent: 2_000..<end)
        let calls = (1_940 * Self.millisecond)..<(2_000 * Self.millisecond)
        for id in run.history.operations.indices
        where calls.contains(run.history.operations[id].call) {
            run.history.operations[id].ret = end * Self.millisecond
            run.history.events.append(
                ClientStartEvent(operation: id).event(at: (end - 1) * Self.millisecond)
            )
        }
        let failures = run.analysis.failedRequests
        #expect(failures.total.failed == 5)
        #expect(failures.total.share < 0.01)
        #expect(failures.application.share < 0.01)
    }

    @Test func `an outage counts although a new member ends it with its first answer`() {
        var run = TimedRun { time, member in
            if member == 3 { return time < 6_000 ? .unsent : .write(term: 0) }
            return (5_000..<7_000).contains(time) ? .timeout : .write(term: 0)
        }
        run.history.header = [.init("system", "toy")]
        run.event("member", [("member", "n3"), ("state", "exited")], at: 1)
        run.event("member", [("member", "n3"), ("state", "started")], at: 5_950)
        #expect(run.gaps.count == 1 && (950...1_100).contains(run.gaps[0]))
    }

    @Test func `a recovery that a starting client reports has no time`() throws {
        var run = self.system(failing: 2_000..<3_900, silent: 4_000..<8_000)
        try run.fault("pause n1", ["n1"], 2_000..<3_500)
        #expect(run.analysis.outages[0].recoveryTime != nil)
        let calls = (3_900 * Self.millisecond)..<(4_000 * Self.millisecond)
        for id in run.history.operations.indices
        where calls.contains(run.history.operations[id].call) {
            run.history.operations[id].ret = 7_000 * Self.millisecond
            run.history.events.append(
                ClientStartEvent(operation: id).event(at: 6_999 * Self.millisecond)
            )
        }
        #expect(run.analysis.outages[0].recoveryTime == nil)
    }

    @Test(arguments: [(0..<0, false), (2_000..<3_900, true)] as [(Range<Int64>, Bool)])
    func `a failed fault has a recovery only if it did harm`(
        outage: Range<Int64>,
        hasRecovery: Bool
    ) throws {
        var run = self.system(failing: outage)
        var record = FaultRecord(
            id: 1,
            fault: try Fault(parsing: "move-leader n2"),
            resolved: ["n1"],
            requestedStart: 2_000 * Self.millisecond,
            requestedEnd: 3_500 * Self.millisecond
        )
        record.outcome = .ineffective
        run.history.events += record.events
        #expect((run.analysis.outages[0].recoveryTime != nil) == hasRecovery)
    }

    @Test(arguments: [(true, "n1", 0), (false, "n1", 2), (true, "n3", 2)])
    func `a stale claim within a term is no election`(isStale: Bool, next: String, count: Int) {
        var run = self.system(failing: 0..<0)
        let claim = LeaderEvent(member: "n2", term: 3, mayBeStale: isStale)
        run.history.events.append(claim.event(at: 4_000 * Self.millisecond))
        run.leads(next, 4, at: 9_000)
        #expect(run.analysis.elections.count == count)
    }

    /// Its halves may be a short and a long election, or two long ones.
    @Test(arguments: [0, 1])
    func `a claimant that never serves may divide an election`(shortElections: Int) throws {
        var run = self.system(failing: 2_000..<9_000)
        try run.fault("kill n1", ["n1"], 2_000..<12_000)
        run.leads("n2", 3, at: 4_000)
        run.leads("", 3, at: 5_000)
        run.leads("n3", 4, at: 9_000)
        #expect(run.analysis.elections.map(\.interimClaims) == [1])
        var samples = TimeSamples(of: run.analysis)
        samples.elections += (0..<shortElections).map { _ in TimeSample(1) }
        let limit = try #require(
            PercentileLimit(name: "newLeaderWithin.p50", limit: 2_500 * Self.millisecond)
        )
        #expect(limit.result(of: samples).status == .inconclusive)
    }

    @Test func `short doubts do not make up for a long time without a leader`() throws {
        let second = 1_000 * Self.millisecond
        let doubt = TimeSample(second, uncertainty: second).withoutElection
        let samples = TimeSamples(elections: [doubt, doubt, .init(5 * second).withoutElection])
        let limit = try #require(PercentileLimit(name: "newLeaderWithin.p50", limit: 2 * second))
        #expect(limit.result(of: samples).status == .inconclusive)
    }

    @Test(
        arguments: [
            ([.unknown], .role("leader"), "b"), ([.down, .unknown], .silent, "b"),
            ([.down, .unknown], .role("leader"), "a"),
            (
                [.down, .unknown, .unknown, .unknown, .unknown, .unknown, .unknown],
                .role("leader"), "b"
            ),
        ] as [([RoleTracker.Answer], RoleTracker.Answer, String)]
    )
    func `a role command may fail on followers`(
        before: [RoleTracker.Answer],
        rival: RoleTracker.Answer,
        leader: String
    ) {
        var tracker = RoleTracker()
        tracker.take(.role("leader"), from: "a")
        for answer in before { tracker.take(answer, from: "b") }
        tracker.take(rival, from: "a")
        tracker.take(.role("leader"), from: "b")
        #expect(tracker.leader == leader)
    }
}
