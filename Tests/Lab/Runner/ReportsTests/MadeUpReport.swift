import Checkers
import Faults
import Histories
import Reports
import Timelines
import Verdicts

extension RunReport {
    init(
        history: History,
        outcome: CheckOutcome,
        faults: [FaultRecord],
        expectations: [ExpectationResult] = [],
        details: RunDetails
    ) {
        let analysis = RunAnalysis(of: history, faults: faults)
        var checks = CheckerResults()
        if case .count(let lost) = expectations.first(where: { $0.name == .lostAcks })?.observed {
            checks.lostWrites = Array(0..<lost)
        }
        var expectations = expectations
        if let order = expectations.firstIndex(where: {
            $0.name == .linearizable && $0.status == .violated
        }) {
            expectations[order].violation = outcome.violations.first
        }
        self.init(
            RunEvaluation(
                analysis: analysis,
                outcome: outcome,
                results: expectations,
                checks: checks
            ),
            details: details
        )
    }
}
