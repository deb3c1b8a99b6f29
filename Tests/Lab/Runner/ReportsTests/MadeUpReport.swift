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
        self.init(
            Judgement(course: course, outcome: outcome, results: expectations),
            details: details
        )
    }
}
