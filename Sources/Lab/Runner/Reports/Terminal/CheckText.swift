import Basics
import Checkers
import Histories
import Results
import ResultText
import Timelines
package import Verdicts

/// The output of `tern check`: a run's expectations and their results, or for any other history,
/// what the checkers found.
package struct CheckText: Sendable {
    package let evaluation: RunEvaluation
    private let hasDeclaredExpectations: Bool

    package init(_ record: RunRecord) {
        self.evaluation = record.evaluation()
        self.hasDeclaredExpectations = record.hasDeclaredExpectations
    }

    /// The counts, the checks and the verdict.
    package var text: String {
        guard self.hasDeclaredExpectations else { return self.textWithoutExpectations }
        return ([self.checkerText.counts] + self.evaluation.result.lines).joined(separator: "\n")
    }

    /// The text for a history without expectations: the checkers' results, then any other facts.
    private var textWithoutExpectations: String {
        let text = self.checkerText.text
        let outcome = self.evaluation.outcome
        let stated = self.checkerText.stated
        let findings = outcome.violations.filter { !stated.violations.contains($0) }
        let undecidedSentences = outcome.undecided.filter { !stated.undecided.contains($0) }
            .map(\.sentence)
        let others =
            findings.map { "invalid (\($0.name)): \($0.sentence)\n  \($0.detail)" }
            + undecidedSentences.map { "unknown: \($0)" }
        let restores = [self.evaluation.restores.summary].filter { !$0.isEmpty }
        return ([text] + others + restores + self.evaluation.remarks).joined(separator: "\n")
    }

    /// The content of `text` as one JSON object.
    package var json: String {
        var more = [
            ("status", JSONText.string(self.evaluation.status.rawValue)),
            ("summary", .string(self.evaluation.sentence)),
            ("remarks", .strings(self.evaluation.remarks)),
        ]
        if self.hasDeclaredExpectations {
            more.append(
                ("expectations", .array(self.evaluation.result.checks.map(VerdictJSON.expectation)))
            )
        }
        let history = self.evaluation.analysis.history
        let restores = self.evaluation.restores.map { VerdictJSON.restore($0, history) }
        if !restores.isEmpty { more.append(("restores", .array(restores))) }
        return self.checkerText.json(with: more)
    }

    /// The checkers' results as text; a history without an answered operation is unknown, not valid.
    private var checkerText: VerdictText {
        var checks = self.evaluation.checks
        if checks.sweep.ok == 0, checks.sweep.verdict == .valid,
            let undecided = self.evaluation.undecided.first
        {
            checks.sweep.verdict = .unknown(undecided)
        }
        return VerdictText(history: self.evaluation.analysis.history, checks: checks)
    }
}
