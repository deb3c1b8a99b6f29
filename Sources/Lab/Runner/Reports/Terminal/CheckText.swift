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
    private let isHeld: Bool

    package init(_ record: RunRecord) {
        self.evaluation = record.evaluation()
        self.isHeld = record.isHeld
    }

    /// The counts, the checks and the verdict.
    package var text: String {
        guard self.isHeld else { return self.bareText }
        return ([self.words.counts] + self.evaluation.result.lines).joined(separator: "\n")
    }

    /// The text for a history without expectations: the checkers' results, then any other facts.
    private var bareText: String {
        let text = self.words.text
        let outcome = self.evaluation.outcome
        let stated = self.words.stated
        let findings = outcome.violations.filter { !stated.violations.contains($0) }
        let doubts = outcome.undecided.filter { !stated.undecided.contains($0) }.map(\.sentence)
        let others =
            findings.map { "invalid (\($0.name)): \($0.sentence)\n  \($0.detail)" }
            + doubts.map { "unknown: \($0)" }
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
        if self.isHeld {
            more.append(
                ("expectations", .array(self.evaluation.result.checks.map(VerdictJSON.expectation)))
            )
        }
        let history = self.evaluation.analysis.history
        let restores = self.evaluation.restores.map { VerdictJSON.restore($0, history) }
        if !restores.isEmpty { more.append(("restores", .array(restores))) }
        return self.words.json(with: more)
    }

    /// The checkers' results as text; a history without an answered operation is unknown, not valid.
    private var words: VerdictText {
        var checks = self.evaluation.checks
        if checks.sweep.ok == 0, checks.sweep.verdict == .valid,
            let doubt = self.evaluation.undecided.first
        {
            checks.sweep.verdict = .unknown(doubt)
        }
        return VerdictText(history: self.evaluation.analysis.history, checks: checks)
    }
}
