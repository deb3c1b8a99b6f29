import Basics
import Checkers
import Histories
import Results
import ResultText
import Timelines
package import Verdicts

/// What `tern check` says: of a run what it was held to and what came of that, of any other history
/// what the checkers found.
package struct CheckText: Sendable {
    package let judgement: Judgement
    private let isHeld: Bool

    package init(_ record: RunRecord) {
        self.judgement = record.judgement()
        self.isHeld = record.isHeld
    }

    /// The counts, the checks and the verdict.
    package var text: String {
        guard self.isHeld else { return self.bareText }
        return ([self.words.counts] + self.judgement.result.lines).joined(separator: "\n")
    }

    /// The checkers' words, and what else is known of the history.
    private var bareText: String {
        let text = self.words.text
        let outcome = self.judgement.outcome
        let stated = self.words.stated
        let findings = outcome.violations.filter { !stated.violations.contains($0) }
        let doubts = outcome.undecided.filter { !stated.undecided.contains($0) }.map(\.sentence)
        let others =
            findings.map { "invalid (\($0.name)): \($0.sentence)\n  \($0.detail)" }
            + doubts.map { "unknown: \($0)" }
        let restores = [self.judgement.restores.summary].filter { !$0.isEmpty }
        return ([text] + others + restores + self.judgement.remarks).joined(separator: "\n")
    }

    /// One object with the same content.
    package var json: String {
        var more = [
            ("status", JSONText.string(self.judgement.status.rawValue)),
            ("summary", .string(self.judgement.sentence)),
            ("remarks", .strings(self.judgement.remarks)),
        ]
        if self.isHeld {
            more.append(
                ("expectations", .array(self.judgement.result.checks.map(VerdictJSON.expectation)))
            )
        }
        let history = self.judgement.course.history
        let restores = self.judgement.restores.map { VerdictJSON.restore($0, history) }
        if !restores.isEmpty { more.append(("restores", .array(restores))) }
        return self.words.json(with: more)
    }

    /// The checkers' own words; a history in which nothing was answered is called neither good nor bad.
    private var words: VerdictText {
        var checks = self.judgement.checks
        if checks.sweep.ok == 0, checks.sweep.verdict == .valid,
            let doubt = self.judgement.undecided.first
        {
            checks.sweep.verdict = .unknown(doubt)
        }
        return VerdictText(history: self.judgement.course.history, checks: checks)
    }
}
