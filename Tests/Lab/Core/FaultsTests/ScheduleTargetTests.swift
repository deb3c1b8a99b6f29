import Faults
import Testing

@Suite struct ScheduleTargetTests {
    @Test(
        arguments: [
            (["empty-disk @all"], 3, true), (["remove @followers"], 3, true),
            (["remove @followers"], 2, false), (["defrag @all"], 3, false),
            (["kill n1,n2", "force-new-cluster @all"], 3, false),
            (["replace n1"], 1, true), (["remove @any", "remove @any"], 2, true),
            (["add", "remove n1"], 1, false),
        ] as [([String], Int, Bool)]
    )
    func `only an operation that cannot fit the members is refused`(
        faults: [String],
        count: Int,
        isRefused: Bool
    ) throws {
        let steps = try faults.enumerated().map {
            ScheduledFault(at: Int64($0.offset), fault: try Fault(parsing: $0.element))
        }
        let problem = FaultSchedule(steps).targetProblem(members: (1...count).map { "n\($0)" })
        #expect((problem != nil) == isRefused)
    }
}
