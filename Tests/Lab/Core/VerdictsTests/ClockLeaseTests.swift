import Checkers
import Faults
import Histories
import Testing
import Verdicts

@Suite struct ClockLeaseTests {
    private static let second: Int64 = 1_000_000_000
    private static let cases: [(fault: String, time: Range<Int64>, earliest: Int64)] = [
        ("clock n1 +4s", 12..<30, 16), ("clock n1 +1h", 13..<14, 13),
        // A jump before the grant, a jump of the wall clock and a slow clock excuse nothing.
        ("clock n1 +1h", 5..<30, 20), ("clock n1 -1h", 12..<13, 20),
        ("clock n1 --rate 0.5", 5..<30, 20),
        ("clock n1 --rate 2", 5..<30, 15), ("clock n1 --rate 2", 12..<14, 18),
        ("clock n1 --rate 2", 5..<9, 20), ("clock n1 +4s --rate 2", 12..<30, 14),
    ]

    @Test(arguments: cases)
    func `a lease of 10 s from second 10 may end early only by the clock's gain`(
        fault: String,
        time: Range<Int64>,
        earliest: Int64
    ) throws {
        let record = FaultRecord(
            id: 1,
            fault: try Fault(parsing: fault),
            resolved: ["n1"],
            requestedStart: time.lowerBound * Self.second,
            requestedEnd: time.upperBound * Self.second
        )
        #expect(Self.findings(under: record, goneAt: earliest * Self.second) == [])
        #expect(
            Self.findings(under: record, goneAt: earliest * Self.second - 1_000) == [
                "lease-early-expiry"
            ]
        )
    }

    /// Each leader is given as the second of its observation, its name and its term.
    private static let leaderships: [([(Int64, String, Int)], Bool)] = [
        ([(1, "n1", 2)], true), ([(1, "n2", 2)], false),
        ([(1, "n1", 2), (5, "n2", 3)], false), ([(1, "n2", 2), (14, "n3", 3)], false),
        // n1 is observed late, has not yet stepped down, or may have led an unobserved term.
        ([(1, "n2", 2), (14, "n1", 3)], true), ([(1, "n1", 2), (11, "n2", 3)], true),
        ([(1, "n2", 2), (14, "n3", 4)], true),
    ]

    @Test(arguments: leaderships, ["clock n1 +1h", "clock n1 --rate 4"])
    func `a clock fault excuses an early expiry only while its member may lead`(
        leadership: (leaders: [(Int64, String, Int)], isExcused: Bool),
        fault: String
    ) throws {
        let record = FaultRecord(
            id: 1,
            fault: try Fault(parsing: fault),
            resolved: ["n1"],
            requestedStart: 12 * Self.second,
            requestedEnd: 30 * Self.second
        )
        let events = leadership.leaders.map { time, member, term in
            LabEvent(
                time: time * Self.second,
                name: "leader",
                fields: [.init("member", member), .init("term", "\(term)")]
            )
        }
        let findings = Self.findings(under: record, goneAt: 18 * Self.second, events: events)
        #expect(findings == (leadership.isExcused ? [] : ["lease-early-expiry"]))
    }

    private static func findings(
        under fault: FaultRecord,
        goneAt end: Int64,
        events: [LabEvent] = []
    ) -> [String] {
        var history = History()
        history.events = events
        let member = history.member("n1")
        let calls = [
            (LeaseRequest(.grant, id: 1, ttl: 10), 10 * Self.second, Int64(10)),
            (LeaseRequest(.keepAlive, id: 1), end - 1, 0),
        ]
        for (request, time, ttl) in calls {
            let id = history.invoke(process: 0, member: member, label: 0, lease: request, at: time)
            history.complete(
                id,
                with: LeaseAnswer(revision: 1, term: 2, id: 1, ttl: ttl),
                at: time + 1
            )
        }
        let fields = fault.fields(phase: .healed).map { LabEvent.Field($0.name, $0.value) }
        history.events.append(LabEvent(time: fault.start, name: "fault", fields: fields))
        var expectations = Expectations.undeclared
        expectations.lease = true
        return RunEvaluation(of: history, against: expectations).outcome.violations.map(\.name)
    }
}
