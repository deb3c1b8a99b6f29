import Faults
import Histories
import LabEvents
import Timelines

/// A limit on the recovery after every step that ends during the load.
struct RecoveryLimit: Checker {
    let name = CheckName.recoveryWithin
    let limit: Int64

    var expected: ExpectationResult.Limit { .time(self.limit) }

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        guard !analysis.recoveries.isEmpty else {
            return .notApplicable("no step ended during the load")
        }
        let resolution = analysis.writes.timeResolution.limited(by: [self.limit])
        return Figure(
            longestOf: analysis.recoveries,
            noun: "The longest recovery",
            resolution: resolution,
            evidence: [Evidence(analysis.recoveries.count, "recovery", plural: "recoveries")],
            excess: { _ in "A recovery exceeded its time limit." },
            detail: { recovery in
                let step = recovery.fault.map { " from \(analysis.faults[$0].title)" } ?? ""
                let length = resolution.duration(of: recovery.wholeBounds)
                return
                    "The recovery\(step) began at \(analysis.clock.moment(recovery.time.lowerBound)), and "
                    + (recovery.isClosed ? "took \(length)." : "was not seen to end.")
            }
        ).result(under: self.expected)
    }
}
