import Faults
import Runs
import Testing

@Suite struct FaultQueueTests {
    @Test(arguments: [
        ("kill n1", "pause n2", true), ("kill n1 --at sync", "pause n2", true),
        ("delay n1 1s --at call:*", "isolate n2", true), ("kill n1 --at sync", "pause n1", false),
        ("kill n1", "kill @any", false), ("kill n1 --at @wal", "pause n2", false),
        ("isolate n1", "isolate n2", false),
    ])
    func `an optional fault overtakes a late one on another member`(
        late: String,
        next: String,
        overtakes: Bool
    ) throws {
        for isOptional in [true, false] {
            let steps = try [late, next].enumerated().map { index, text in
                ScheduledFault(
                    at: Int64(index) * 10,
                    fault: try Fault(parsing: text),
                    duration: 5,
                    isOptional: isOptional
                )
            }
            let queue = FaultQueue(FaultSchedule(steps))
            steps.indices.forEach(queue.enter)
            #expect(queue.isClear(0) && queue.isClear(1) == (overtakes && isOptional))
        }
    }

    @Test(arguments: [("n1", true), ("n2", false)])
    func `a fault at the time of a delay on its member waits for the hold`(
        member: String,
        waits: Bool
    ) throws {
        let steps = try ["delay n1 1s --at call:*", "isolate \(member)"].map {
            ScheduledFault(at: 10, fault: try Fault(parsing: $0), duration: 5, isOptional: true)
        }
        let queue = FaultQueue(FaultSchedule(steps))
        steps.indices.forEach(queue.enter)
        #expect(queue.isClear(0) && queue.isClear(1) != waits)
        queue.note(
            FaultRecord(id: 1, fault: steps[0].fault, resolved: ["n1"], requestedStart: 0),
            of: 0
        )
        #expect(queue.isClear(1))
    }

    private func queue(of faults: String...) throws -> FaultQueue {
        let steps = try faults.enumerated().map { index, text in
            let fault = try Fault(parsing: text)
            return ScheduledFault(
                at: Int64(index) * 10,
                fault: fault,
                duration: fault.isInstant ? nil : 5,
                isOptional: true
            )
        }
        return FaultQueue(FaultSchedule(steps))
    }

    @Test func `an operation holds up only the faults on the member that it adds`() throws {
        let queue = try self.queue(of: "kill @leader", "add n4", "kill n4", "kill @any")
        for index in 1...3 { queue.enter(index) }
        #expect(!queue.isClear(2) && queue.isClear(3))

        let late = try self.queue(of: "kill @leader", "add n4")
        late.enter(1)
        #expect(late.tryToEnter(0) == nil)
    }
}
