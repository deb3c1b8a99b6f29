import Checkers
import Faults
import Histories
import LabEvents
import Testing
import Timelines
import Verdicts

@Suite struct LeaderClaimTests {
    private static let millisecond: Int64 = 1_000_000
    private var history = History()

    init() {
        self.history.header = [.init("system", "toy"), .init("workload", "set")]
        self.history.members = ["db1", "db2", "db3"]
        self.history.events = [
            RunPhase.setup.event(at: 0), RunPhase.load.event(at: 0),
            RunPhase.final.event(at: 60_000 * Self.millisecond),
        ]
    }

    /// Polls of 10 ms, every 200 ms.
    private mutating func poll(
        _ member: String,
        _ time: ClosedRange<Int64>,
        service: String = "db",
        _ answer: (Int64) -> ClaimTracker.Answer
    ) {
        var tracker = ClaimTracker()
        for time in stride(from: time.lowerBound, through: time.upperBound, by: 200) {
            let (start, end) = (time * Self.millisecond, (time + 10) * Self.millisecond)
            let reports = tracker.take(
                answer(time),
                from: member,
                of: service,
                start: start,
                end: end
            )
            for report in reports {
                switch report {
                case .claim(let claim): self.history.events.append(claim.event(at: end))
                case .failedPolls(let polls): self.history.events.append(polls.event(at: end))
                }
            }
        }
    }

    private mutating func claim(
        _ member: String,
        term: Int64? = nil,
        _ time: ClosedRange<Int64>,
        service: String = "db"
    ) {
        self.poll(member, time.lowerBound - 200...time.upperBound + 200, service: service) {
            time.contains($0) ? .leads(term: term) : .follows
        }
    }

    private mutating func step(_ text: String, on member: String, _ time: Range<Int64>) throws {
        let record = FaultRecord(
            id: 1,
            fault: try Fault(parsing: text),
            resolved: [member],
            requestedStart: time.lowerBound * Self.millisecond,
            requestedEnd: time.upperBound * Self.millisecond
        )
        self.history.events += record.events
    }

    private func overlapStatus(limit: Int64) -> RunStatus? {
        self.evaluation(limit: limit).results.first { $0.name == .leaderOverlap }?.status
    }

    private func evaluation(limit: Int64? = nil) -> RunEvaluation {
        var expectations = Expectations()
        expectations.leaderOverlap = limit.map { $0 * Self.millisecond }
        return RunEvaluation(of: self.history, against: expectations)
    }

    @Test mutating func `an overlap is a remark, unless an expectation limits it`() {
        self.claim("db1", term: 1, 0...4_000)
        self.claim("db2", term: 2, 2_990...6_000)
        #expect(
            self.evaluation().remarks.contains(
                "db1 (term 1) and db2 (term 2) both claimed to lead for at least 1.00 s from 3.000 s."
            )
        )
        #expect(
            [nil, 2_000, 500].map { self.evaluation(limit: $0).status == .violated } == [
                false, false, true,
            ]
        )
    }

    @Test(arguments: [(Int64(2_000), "db", 1), (3_995, "db", 0), (2_000, "shard", 0)])
    mutating func `only polls of one service that enclose each other prove an overlap`(
        time: Int64,
        service: String,
        count: Int
    ) {
        self.claim("db1", 0...4_000)
        self.claim("other", time...time, service: service)
        #expect(self.evaluation().analysis.claims.overlaps.count == count)
    }

    @Test(arguments: [
        ("power-loss db3", false, true), ("empty-disk db3", false, false),
        ("empty-disk db3", true, true), ("replace db3", false, false),
    ])
    mutating func `two leaders of a term are a violation, unless the lab erased a vote`(
        step: String,
        isSpared: Bool,
        isViolated: Bool
    ) throws {
        self.claim("db1", term: 7, 0...1_000)
        let time = 2_000 * Self.millisecond
        let fault = FaultRecord(
            id: 1,
            fault: try Fault(parsing: step),
            resolved: ["db3"],
            requestedStart: time,
            requestedEnd: time,
            effectiveStart: time,
            effectiveEnd: time,
            probes: isSpared ? [.spared("db3", "was left unchanged")] : []
        )
        self.history.events.append(FaultStateEvent(fault, origin: 0).event(at: time))
        self.claim("db2", term: 7, 9_000...10_000)
        #expect(self.evaluation().explanations.map(\.member) == (isViolated ? ["db2"] : []))
    }

    @Test(arguments: [(3_000...4_000, 1), (6_000...7_000, 0)] as [(ClosedRange<Int64>, Int)])
    mutating func `a replacement excuses only the claims of the new process`(
        time: ClosedRange<Int64>,
        overlaps: Int
    ) throws {
        let end = 8_000 * Self.millisecond
        let replacement = FaultRecord(
            id: 1,
            fault: try Fault(parsing: "replace db2"),
            resolved: ["db2"],
            requestedStart: 2_000 * Self.millisecond,
            requestedEnd: end
        )
        let roster = ["db1", "db2"].map {
            RosterEvent.Entry(member: $0, isLearner: false, kind: "db", version: "")
        }
        self.history.events += [
            // After a heal, the lab starts the old process so that the system can remove it.
            MemberStateEvent(.started, of: "db2").event(at: 2_500 * Self.millisecond),
            RosterEvent(entries: roster).event(at: 4_900 * Self.millisecond),
            MemberStateEvent(.started, of: "db2").event(at: 5_000 * Self.millisecond),
            FaultStateEvent(replacement, origin: 0).event(at: end),
        ]
        self.claim("db1", 0...10_000)
        self.claim("db2", time)
        #expect(self.evaluation().analysis.claims.overlaps.count == overlaps)
    }

    @Test mutating func `a replacement that failed before the removal excuses no claim`() throws {
        let replacement = FaultRecord(
            id: 1,
            fault: try Fault(parsing: "replace db2"),
            resolved: ["db2"],
            requestedStart: 2_000 * Self.millisecond,
            outcome: .notHealed
        )
        self.history.events += [
            MemberStateEvent(.started, of: "db2").event(at: 2_500 * Self.millisecond),
            FaultStateEvent(replacement, origin: 0).event(at: 8_000 * Self.millisecond),
        ]
        self.claim("db1", 0...10_000)
        self.claim("db2", 3_000...4_000)
        #expect(self.evaluation().analysis.claims.overlaps.count == 1)
    }

    @Test mutating func `a violated limit states its overlap once`() {
        self.claim("db1", term: 1, 0...4_000)
        self.claim("db2", term: 2, 2_990...6_000)
        let verdict = self.evaluation(limit: 0)
        #expect(verdict.evidence.contains("both claimed"))
        #expect(!verdict.remarks.contains(verdict.evidence))
    }

    @Test(arguments: [false, true])
    mutating func `a limit between the bounds of an overlap is undecided`(isOld: Bool) {
        self.claim("db1", term: 1, 0...4_000)
        self.claim("db2", term: 2, 2_990...6_000)
        for index in self.history.events.indices where isOld {
            let event = self.history.events[index]
            guard event.name == LeaderClaim.eventName, var claim = LeaderClaim(event) else {
                continue
            }
            (claim.after, claim.before, claim.followedAt) = (nil, nil, nil)
            self.history.events[index] = claim.event(at: event.time)
        }
        #expect([900, 1_200, 1_500].map(self.overlapStatus) == [.violated, .inconclusive, .holds])
    }

    @Test mutating func `failed polls do not divide an overlap into harmless parts`() throws {
        self.claim("db1", 0...10_000)
        self.poll("db2", 0...10_000) { time in
            guard (2_000...6_000).contains(time) else { return .follows }
            return time % 1_000 == 600 ? .failed : .leads(term: nil)
        }
        let all = self.evaluation().analysis.claims.overlapBounds
        let bounds = try #require(all.first)
        #expect(all.count == 1 && bounds.isWidenedByFailedPoll)
        #expect([bounds.least, bounds.most].map { $0 / Self.millisecond } == [590, 4_410])
        #expect(self.overlapStatus(limit: 1_000) == .inconclusive)
    }

    @Test(arguments: [
        ("isolate db2", RunStatus.inconclusive), ("pause db2", .holds), ("kill db2", .holds),
        ("stop db2", .holds), ("remove db2", .holds),
    ])
    mutating func `failed polls may hide a leader, unless the lab stopped that member`(
        step: String,
        status: RunStatus
    ) throws {
        self.claim("db1", 0...10_000)
        try self.step(step, on: "db2", 2_050..<5_000)
        // A new process needs a while to answer.
        let failures: ClosedRange<Int64> = 2_000...(step == "pause db2" ? 5_000 : 7_000)
        self.poll("db2", 0...10_000) { failures.contains($0) ? .failed : .follows }
        #expect(self.overlapStatus(limit: 0) == status)
    }

    @Test mutating func `a hand-over between two polls is no overlap`() {
        self.poll("db1", 0...8_000) { time in
            if time == 4_000 { return .failed }
            return time < 4_000 ? .leads(term: 1) : .follows
        }
        self.claim("db2", term: 2, 3_850...8_000)
        #expect(self.overlapStatus(limit: 0) == .holds)
    }

    @Test(arguments: [false, true])
    mutating func `a new member is a second leader only after it was seen in the cluster`(
        claimsAgain: Bool
    ) throws {
        self.claim("db1", term: 1, 0...10_000)
        try self.step("add db4", on: "db4", 1_000..<1_200)
        self.history.events.append(
            MemberStateEvent(.started, of: "db4").event(at: 1_050 * Self.millisecond)
        )
        self.poll("db4", 1_100...10_000) { time in
            if time == 1_700 { return .failed }
            let leads = (1_300...2_500).contains(time) || claimsAgain && time > 6_000
            return leads ? .leads(term: 1) : .follows
        }
        let verdict = self.evaluation()
        #expect(verdict.outcome.violations.map(\.kind) == (claimsAgain ? [.twoLeaders] : []))
        #expect(verdict.analysis.claims.overlaps.count == (claimsAgain ? 1 : 0))
    }

    @Test mutating func `the term of etcd's status alone proves no second leader`() {
        self.history.header = []
        self.claim("n1", term: 2, 0...1_000, service: "")
        self.claim("n2", term: 2, 2_000...3_000, service: "")
        #expect(self.evaluation().outcome.violations == [])
    }

    @Test func `a failed role command does not show that its member was no leader`() {
        var tracker = RoleTracker()
        tracker.take(.role("follower"), from: "db2", askedAt: 1)
        tracker.take(.unknown, from: "db2", askedAt: 2)
        tracker.take(.role("leader"), from: "db2", askedAt: 3)
        #expect(tracker.changedAfter == 1)
    }

    @Test(arguments: [false, true])
    mutating func `a claim that long outlasts a join is not exempt`(hasFollowed: Bool) throws {
        self.claim("db1", term: 7, 0...59_000)
        try self.step("add db4", on: "db4", 2_000..<6_000)
        self.history.events.append(
            MemberStateEvent(.started, of: "db4").event(at: 3_000 * Self.millisecond)
        )
        self.poll("db4", (hasFollowed ? 4_800 : 5_000)...59_000) {
            (5_000...40_000).contains($0) ? .leads(term: 7) : .follows
        }
        #expect(
            self.evaluation().outcome.violations.map(\.kind) == (hasFollowed ? [.twoLeaders] : [])
        )
        #expect(self.overlapStatus(limit: 1_000) == .violated)
    }

    @Test func `a deposed leader's failed role command does not promote it again`() {
        var tracker = RoleTracker()
        tracker.take(.role("follower"), from: "db1")
        tracker.take(.role("leader"), from: "db2")
        tracker.take(.role("leader"), from: "db1")
        tracker.take(.unknown, from: "db2")
        tracker.take(.role("leader"), from: "db2")
        #expect(tracker.leader == "db1" && tracker.term == 2)
    }

    @Test mutating func `a leader that may have kept its role proves no election`() {
        for (member, term, time) in [("db1", 1, 0), ("db2", 2, 10_000), ("db1", 3, 10_300)]
            as [(String, Int64, Int64)]
        {
            self.history.events.append(
                LeaderEvent(member: member, term: term).event(at: time * Self.millisecond)
            )
        }
        var expectations = Expectations()
        expectations.elections = 0
        let results = RunEvaluation(of: self.history, against: expectations).results
        #expect(results.first { $0.name == .elections }?.status == .inconclusive)
    }
}
