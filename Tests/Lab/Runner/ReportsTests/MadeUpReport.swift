import Checkers
import Faults
import Histories
import Reports
import Verdicts

extension RunReport {
    init(
        history: History,
        outcome: CheckOutcome,
        faults: [FaultRecord],
        expectations: [ExpectationResult] = [],
        details: RunDetails
    ) {
        let course = RunCourse(of: history, faults: faults)
        var checks = CheckerResults()
        checks.lostWrites =
            expectations.first { $0.name == "lostAcks" }.flatMap { Int($0.observed) }.map {
                Array(0..<$0)
            }
        self.init(
            Judgement(course: course, outcome: outcome, results: expectations, checks: checks),
            details: details
        )
    }
}
