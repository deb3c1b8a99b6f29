import Histories
package import Results

/// The checks and the verdict as lines of a terminal.
extension RunResult {
    /// The checks with all their evidence, and last the verdict.
    package var lines: [String] {
        let details =
            self.evidenceLines + self.otherDoubts + self.furtherViolations
            + self.remarkLines(self.remarks)
        return self.checkLines() + (details.isEmpty ? [] : [""] + details + [""]) + [self.sentence]
    }

    /// The checks; the earliest violation comes last, as a few aligned facts.
    var shortCheckLines: [String] {
        guard !self.violations.isEmpty else {
            guard let position = self.checks.firstIndex(where: { $0.status == .violated }) else {
                return self.checkLines()
            }
            let broken = self.checks[position]
            let detail = broken.detail.isEmpty ? [] : ["       \(broken.detail)"]
            return self.checkLines(omittingCheck: position) + [broken.line] + detail
        }
        let explanation = self.explanations.first
        let position = explanation?.violation ?? 0
        let violation = self.violations[position]
        let check = self.checks.firstIndex { $0.violation == position }
        var heading = check.map { self.checks[$0].line } ?? "  FAIL \(violation.sentence)"
        var facts = violation.witnessLines
        if let explanation {
            if explanation.isComplete { heading = "  FAIL \(explanation.title):" }
            let details = explanation.isComplete ? [] : violation.detailLines
            facts = Self.rows(explanation.moments) + (explanation.notes + details).map { "  \($0)" }
        }
        return self.checkLines(omittingCheck: check, omittingKind: violation.kind) + [heading]
            + facts
    }

    /// The doubts, causes and advice that follow the short checks; commands replace some advice there.
    var shortRemarks: [String] {
        self.otherDoubts
            + self.remarkLines(self.remarks.filter { ![.openReport, .shrink].contains($0.kind) })
    }

    /// Every violation by its kind, when there is more than the one that the verdict describes.
    package var furtherViolations: [String] {
        guard self.violations.count > 1 else { return [] }
        let kinds = self.violations.map(\.kind).joined(separator: ", ")
        return ["  \(self.violations.count) violations: \(kinds)"]
            + self.violations.dropFirst().map { "  \($0.kind): \($0.explanation)" }
    }

    /// A line for each check, and for each kind of violation that belongs to none, such as a crash.
    private func checkLines(
        omittingCheck omitted: Int? = nil,
        omittingKind kind: String? = nil
    )
        -> [String]
    {
        var lines = self.checks.indices.filter { $0 != omitted }.flatMap { position in
            let check = self.checks[position]
            let hasNote = check.status == .holds && !check.statement.isEmpty
            return [check.line] + (hasNote ? ["       \(check.statement)"] : [])
        }
        var kinds = Set([kind].compactMap(\.self))
        for (position, violation) in self.violations.enumerated()
        where kinds.insert(violation.kind).inserted && !self.isStated(violation: position) {
            lines.append("  FAIL \(violation.sentence)")
        }
        return lines
    }

    /// The moments, with their times aligned.
    private static func rows(_ moments: [Explanation.Moment]) -> [String] {
        let width = 7 + (moments.map(\.timeText.count).max() ?? 0)
        return moments.map {
            "\(String(repeating: " ", count: width - $0.timeText.count))\($0.timeText)  \($0.text)"
        }
    }

    private var evidenceLines: [String] {
        guard let violation = self.violations.first else {
            return self.evidence.isEmpty ? [] : ["  \(self.evidence)"]
        }
        let explanations = self.opening.flatMap { explanation in
            ["  \(explanation.title):"] + Self.rows(explanation.moments)
                + explanation.notes.map { "  \($0)" } + [""]
        }
        return explanations + violation.witnessLines
    }

    /// The reasons for an Inconclusive verdict that neither it nor a check states.
    private var otherDoubts: [String] {
        guard self.status == .inconclusive else { return [] }
        return self.doubts.indices.dropFirst().filter { !self.isStated(doubt: $0) }
            .map { "  \(self.doubts[$0].sentence)" }
    }

    private func remarkLines(_ remarks: [Remark]) -> [String] {
        // Only the sentence of a run that holds includes the restores.
        let restores = self.status == .holds ? [] : [self.restores].compactMap(\.self)
        return (restores + remarks.map(\.text)).map { "  \($0)" }
    }
}
