import Faults
import Histories
import LabEvents
import Timelines

/// A limit on the recovery after every step that ends during the load.
struct RecoveryLimit: Checker {
    let name = CheckName.recoveryWithin
    let limit: Int64

    var expected: ExpectationResult.Limit { .time(self.limit) }

    func check(_ course: RunCourse) -> ExpectationResult {
        guard !course.recoveries.isEmpty else {
            return .notApplicable("no step ended during the load")
        }
        let resolution = course.writes.timeResolution.limited(by: [self.limit])
        return Figure(
            longestOf: course.recoveries,
            noun: "The longest recovery",
            resolution: resolution,
            evidence: [Evidence(course.recoveries.count, "recovery", plural: "recoveries")],
            excess: { _ in "A recovery exceeded its time limit." },
            detail: { recovery in
                let step = recovery.fault.map { " from \(course.faults[$0].title)" } ?? ""
                let length = resolution.duration(of: recovery.wholeBounds)
                return
                    "The recovery\(step) began at \(course.clock.moment(recovery.time.lowerBound)), and "
                    + (recovery.isClosed ? "took \(length)." : "was not seen to end.")
            }
        ).result(under: self.expected)
    }
}
