import Faults
import Histories
import LabEvents
import Testing
import Verdicts

@Suite struct FaultDelayTests {
    private static let second: Int64 = 1_000_000_000

    @Test(
        arguments: [
            ("kill n1", 0, 1, false), ("kill n1", 0, 9, true), ("pause n1", 9, 9, true),
            ("stop n1", 0, 9, false), ("defrag n1", 0, 9, false), ("defrag n1", 9, 20, true),
            ("power-loss n1", 0, 9, true),
        ] as [(String, Int64, Int64, Bool)]
    )
    func `the verdict says how late a fault came`(
        fault: String,
        requested: Int64,
        effective: Int64,
        isLate: Bool
    ) throws {
        let record = FaultRecord(
            id: 1,
            fault: try Fault(parsing: fault),
            requestedStart: requested * Self.second,
            effectiveStart: effective * Self.second
        )
        var history = History()
        history.events = [FaultStateEvent(record, origin: 0).event(at: record.start)]
        if let delay = FaultDelayEvent(of: record, plannedAt: 0) {
            history.events.append(delay.event(at: record.start))
        }
        let remarks = RunEvaluation(of: history, against: .undeclared).remarks.joined()
        #expect(remarks.contains("later than scheduled") == isLate)
        #expect(remarks.contains("\(fault) came 9") == isLate)
    }
}
