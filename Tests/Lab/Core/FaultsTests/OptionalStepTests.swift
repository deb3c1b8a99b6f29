import Faults
import Testing

@Suite struct OptionalStepTests {
    @Test(arguments: [
        ("move-leader n2", 150, true), ("move-leader n2", 95, true), ("move-leader n2", 50, false),
        ("defrag n2", 150, true), ("remove n2", 150, false),
    ])
    func `failed maintenance counts as skipped only near a fault`(
        text: String,
        faultEnd: Int,
        isSkipped: Bool
    ) throws {
        let kill = FaultRecord(
            id: 1,
            fault: try Fault(parsing: "kill n1"),
            requestedStart: 0,
            effectiveEnd: Int64(faultEnd)
        )
        for isOptional in [true, false] {
            var record = FaultRecord(
                id: 2,
                fault: try Fault(parsing: text),
                requestedStart: 100,
                probes: [ProbeResult(phase: .during, name: "result", passed: false)],
                outcome: .ineffective
            )
            record.isOptional = isOptional
            record.excuseFailure(by: [kill], recovery: 10)
            #expect(record.wasLeftOut == (isSkipped && isOptional))
        }
    }

    @Test func `the steps on a member are dropped with its addition`() throws {
        let steps = try ["add n4", "kill n4", "kill n1", "remove n4"].enumerated().map {
            ScheduledFault(at: Int64($0.offset), fault: try Fault(parsing: $0.element))
        }
        #expect(FaultSchedule(steps).withoutMissingMembers(of: steps).steps == steps)
        let rest = FaultSchedule(Array(steps.dropFirst()))
        #expect(rest.withoutMissingMembers(of: steps).steps == [steps[2]])
    }
}
