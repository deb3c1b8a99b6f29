package import Documents
import Histories
package import Results

/// The parts of the page and of Markdown that tell of the verdict.
extension RunResult {
    /// The doubts that the headline does not state.
    package var doubtsSection: Section? {
        Section(
            "doubts",
            "Inconclusive results",
            lead: "These problems limit the conclusions that this run supports.",
            .list(self.doubts.dropFirst(self.status == .inconclusive ? 1 : 0).map(\.sentence))
        )
    }

    /// The board has no headline, so with `isLive` no reason refers to it.
    package func expectationsSection(isLive: Bool = false) -> Section? {
        let rows = self.checks.enumerated().map { position, check -> [Cell] in
            var reason = check.status == .holds ? check.statement : check.explanation
            if !isLive, self.isInHeadline(check: position) {
                // The page shows the detail of a violation below its headline.
                let hasDetail = self.status == .inconclusive && !check.detail.isEmpty
                reason = "See the verdict." + (hasDetail ? " \(check.detail)" : "")
            }
            return [
                Cell(resultOf: check), Cell(check.title, .head, .nw), Cell(check.expected, .nw),
                Cell(check.observed), Cell(check.evidence), Cell(reason, .long, .soft),
            ]
        }
        let heads = ["Result", "Expectation", "Expected", "Observed", "Evidence", "Reason"]
        return Section("expectations", "Expectations", .table(Table(heads: heads, rows: rows)))
    }

    /// The remarks of a report, whose table of steps already has those that were left out.
    package var remarkParagraphs: [String] {
        self.remarks.filter { ![.openReport, .omittedStep].contains($0.kind) }.map(\.text)
    }
}
