import Basics
import Checkers
package import Verdicts

extension Judgement {
    /// What is said where there is little room: the verdict, what shows it, and each promise.
    package var lines: [String] {
        var lines = [self.sentence]
        if !self.evidence.isEmpty { lines.append("  \(self.evidence)") }
        if self.status == .inconclusive { lines += self.doubts.dropFirst().map { "  \($0)" } }
        if let finding = self.outcome.violations.first {
            let words = VerdictText(history: self.course.history, checks: self.checks)
            lines += words.witnesses(finding.witness)
        }
        // Only the sentence of a run that holds includes the restores.
        if self.status != .holds, !self.restores.isEmpty {
            lines.append("  \(self.restores.summary)")
        }
        lines += self.remarks.map { "  \($0)" }
        return lines + self.furtherViolations
            + self.results.flatMap { result in
                let hasNote = result.status == .holds && !result.sentence.isEmpty
                let note = "       \(result.sentence)"
                return hasNote ? [result.line, note] : [result.line]
            }
    }

    /// Every kind of violation by name, when there is more than the one that the verdict describes.
    package var furtherViolations: [String] {
        let findings = self.outcome.violations
        guard findings.count > 1 else { return [] }
        let kinds = findings.map(\.name).joined(separator: ", ")
        return ["  \(findings.count) violations: \(kinds)"]
            + findings.dropFirst().map { "  \($0.name): \($0.explanation)" }
    }
}

/// What `tern check` says: of a run what it was held to and what came of that, of any other history
/// what the checkers found.
package struct CheckText: Sendable {
    package let judgement: Judgement
    private let isHeld: Bool

    package init(_ record: RunRecord) {
        self.judgement = record.judgement()
        self.isHeld = record.isHeld
    }

    /// A few lines: the verdict in a sentence, what it rests on, and the counts.
    package var text: String {
        guard self.isHeld else { return self.bareText }
        return (self.judgement.lines + [self.words.counts]).joined(separator: "\n")
    }

    /// The checkers' words, and what else is known of the history.
    private var bareText: String {
        let text = self.words.text
        let outcome = self.judgement.outcome
        let findings = outcome.violations.filter { !text.contains($0.sentence) }
        let doubts = outcome.undecided.map(\.sentence).filter { !text.contains($0) }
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
                ("expectations", .array(self.judgement.results.map(VerdictJSON.expectation)))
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
