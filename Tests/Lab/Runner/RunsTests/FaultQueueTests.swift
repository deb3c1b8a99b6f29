import Faults
import Runs
import Testing

@Suite struct FaultQueueTests {
    @Test(arguments: [
        ("kill n1", "pause n2", true), ("kill n1 --at sync", "pause n2", true),
        ("delay n1 1s --at call:*", "isolate n2", true), ("kill n1 --at sync", "pause n1", false),
        ("kill n1", "kill @any", false), ("kill n1 --at @wal", "pause n2", false),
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
}
