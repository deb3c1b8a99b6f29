import Histories
import LabEvents
package import Results
import Timelines

extension RunEvaluation {
    /// The checks that a program's lines would have turned on, as not applicable.
    package var unusedProgramChecks: [RunResult.Check] {
        guard self.analysis.history.program != nil else { return [] }
        let checks = [
            ExpectationResult.notApplicable("no instance printed \"tern: act\"").named(.takeovers),
            ConvergenceCheck(History(), faults: [], limit: nil).result(of: self.analysis),
        ]
        let used = self.results.map(\.name)
        return checks.filter { !used.contains($0.name) }.map { RunResult.Check($0) }
    }
}
