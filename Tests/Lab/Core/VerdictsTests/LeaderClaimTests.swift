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
        self.history.events = [RunPhase.setup.event(at: 0), RunPhase.load.event(at: 0)]
    }

    /// Polls of 10 ms, every 200 ms.
    private mutating func claim(
        _ member: String,
        term: Int64? = nil,
        _ time: ClosedRange<Int64>,
        service: String = "db"
    ) {
        var tracker = ClaimTracker()
        let polls = stride(from: time.lowerBound, through: time.upperBound, by: 200).map {
            LeaderClaim(
                member: member,
                service: service,
                term: term,
                since: ($0 + 10) * Self.millisecond,
                until: $0 * Self.millisecond
            )
        }
        for poll in polls + [nil] {
            self.history.events += tracker.take(poll, from: member).map { $0.event(at: $0.until) }
        }
    }

    private func judgement(limit: Int64? = nil) -> Judgement {
        var expectations = Expectations()
        expectations.leaderOverlap = limit.map { $0 * Self.millisecond }
        return Judgement(of: self.history, held: expectations)
    }

    @Test mutating func `an overlap is a remark, unless an expectation limits it`() {
        self.claim("db1", term: 1, 0...4_000)
        self.claim("db2", term: 2, 2_990...6_000)
        #expect(
            self.judgement().remarks.contains(
                "db1 (term 1) and db2 (term 2) both claimed to lead for at least 1.00 s from 3.000 s."
            )
        )
        #expect(
            [nil, 2_000, 500].map { self.judgement(limit: $0).status == .violated } == [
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
        #expect(self.judgement().course.claims.overlaps.count == count)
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
        #expect(self.judgement().explanations.map(\.member) == (isViolated ? ["db2"] : []))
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
        #expect(self.judgement().course.claims.overlaps.count == overlaps)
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
        #expect(self.judgement().course.claims.overlaps.count == 1)
    }

    @Test mutating func `the term of etcd's status alone proves no second leader`() {
        self.history.header = []
        self.claim("n1", term: 2, 0...1_000, service: "")
        self.claim("n2", term: 2, 2_000...3_000, service: "")
        #expect(self.judgement().outcome.violations == [])
    }

    @Test func `a failed role command does not show that its member was no leader`() {
        var tracker = RoleTracker()
        tracker.take(.role("follower"), from: "db2", askedAt: 1)
        tracker.take(.unknown, from: "db2", askedAt: 2)
        tracker.take(.role("leader"), from: "db2", askedAt: 3)
        #expect(tracker.changedAfter == 1)
    }
}
