import Reports
import TerminalText

/// The output of `tern ls`.
package enum RunListText {
    /// With less room beside the run IDs, each summary goes below its run.
    private static let summaryWidthMin = 24

    /// A row for each run.
    ///
    /// With a width, the summaries wrap. Without one, each run is one line.
    package static func table(_ runs: [RunSummary], width: Int?) -> String {
        guard !runs.isEmpty else { return "no runs yet; try tern run demo" }
        let rows = [["RUN", "VERDICT", "SUMMARY"]] + runs.map(self.cells)
        guard let width else { return TextTable.lines(rows).joined(separator: "\n") }
        let margin = TextTable.padded(rows)[0].dropLast().reduce(0) { $0 + $1.count + 2 }
        guard margin + self.summaryWidthMin > width else {
            return TextTable.lines(rows, wrapping: 2, to: width).joined(separator: "\n")
        }
        let heads = TextTable.lines(rows.map { Array($0.prefix(2)) })
        let blocks = zip(heads, rows).dropFirst().flatMap { head, row in
            [head] + TextWrap.lines(row[2][...], width: width - 2, indent: 0).map { "  " + $0 }
        }
        return ([heads[0]] + blocks).joined(separator: "\n")
    }

    /// The summary is the first sentence after the verdict, followed by the store, the cluster and the flags.
    private static func cells(_ run: RunSummary) -> [String] {
        let verdict = run.verdict.prefix(1).uppercased() + run.verdict.dropFirst()
        let text = run.sentence.trimmingPrefix("\(verdict): ")
        let end = text.firstRange(of: ". ")?.lowerBound ?? text.endIndex
        let summary = text[..<end]
        let flags = RunDetails.words(of: run.flags).joined(separator: " ")
        let store = StoreName.text(run.store, short: true)
        let settings = [store, run.cluster, flags].filter { !$0.isEmpty }.joined(
            separator: "; "
        )
        let suffix = settings.isEmpty ? "" : " [\(settings)]"
        return [
            run.id, verdict, String(summary.last == "." ? summary.dropLast() : summary) + suffix,
        ]
    }
}
