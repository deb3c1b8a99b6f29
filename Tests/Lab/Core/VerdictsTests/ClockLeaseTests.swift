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

    private static func findings(under fault: FaultRecord, goneAt end: Int64) -> [String] {
        var history = History()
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
        var expectations = Expectations.unspoken
        expectations.lease = true
        return Judgement(of: history, held: expectations).outcome.findings.map(\.kind)
    }
}
