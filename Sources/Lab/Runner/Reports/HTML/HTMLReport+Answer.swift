import Checkers
import Verdicts

/// The top of the page, which shares the first printed sheet with the timeline.
extension HTMLReport {
    /// The most events above the timeline.
    private static let eventLimit = 30

    func header() -> String {
        let report = self.report
        var (headline, detail) = (report.reason, report.judgement.evidence)
        if report.status == .holds {
            let parts = headline.split(separator: ". ", maxSplits: 1)
            headline =
                headline.prefix(1).uppercased() + parts[0].dropFirst()
                + (parts.count > 1 ? "." : "")
            detail = parts.dropFirst().joined()
        }
        let witness =
            report.outcome.violations.isEmpty ? "" : " <a href=\"#violation\">See the witness.</a>"
        // Without an outage table, its notes have no other place.
        let remarks =
            report.remarks.prefix(Self.rowLimit).map {
                $0.replacing(Judgement.reportAdvice, with: "")
            }
            + (report.clusterOutages.isEmpty ? report.outageNotes : [])
        let paragraphs =
            [Self.text(detail) + witness]
            + (remarks + [report.details.description]).map { Self.text($0) }
        return Self.header(
            report.status,
            name: "tern run · \(self.name)",
            headline: Self.text(headline),
            paragraphs.filter { !$0.isEmpty }.map { "<p>\($0)</p>" }.joined()
                + Self.facts(ReportFacts.figures(of: report))
                + Self.settings(ReportFacts.configuration(of: report))
        )
    }

    static func settings(_ facts: [ReportFacts.Fact]) -> String {
        let items = facts.map {
            "<div><dt>\($0.name)</dt> <dd>\(Self.text($0.note.isEmpty ? $0.value : "\($0.value) (\($0.note))"))</dd></div>"
        }
        return "<dl class=\"settings\">\(items.joined())</dl>"
    }

    func findings() -> String {
        let items = self.report.findings.prefix(Self.rowLimit).map { "<li>\(Self.text($0))</li>" }
        return items.isEmpty
            ? "" : Self.section("findings", "Findings", lead: "", "<ul>\(items.joined())</ul>")
    }

    func events() -> String {
        let table = EventTable(report: self.report)
        if table.isEmpty { return "" }
        let (outages, notRun) = (self.report.outages, self.report.assessment.notRun)
        var rows = outages.prefix(Self.eventLimit).map { row in
            let cells = table.cells(row).map { Self.text($0) }
            return
                "<tr><td class=\"num\">\(row.fault + 1)</td><th scope=\"row\">\(Self.zoomLink(cells[0], to: row))</th>"
                + cells.dropFirst().map { "<td>\($0)</td>" }.joined() + "</tr>"
        }
        rows += notRun.prefix(Self.eventLimit).map {
            "<tr class=\"soft\"><td></td><th scope=\"row\">\(Self.text($0.step))</th>"
                + "<td colspan=\"4\">not run: \(Self.text($0.reason))</td></tr>"
        }
        let omitted = outages.count + notRun.count - rows.count
        let notes = [
            omitted > 0 ? "summary.md lists \(Figures.quantity(omitted, "more event"))." : nil,
            self.report.timesNote, EventTable.caption,
        ]
        return Self.section(
            "events",
            "Events",
            lead: "",
            Self.table("Events", [("#", "num")] + EventTable.heads.map { ($0, "") }, rows)
                + "<p class=\"caption\">\(Self.text(notes.compactMap(\.self).joined(separator: " ")))</p>"
        )
    }

    /// A link that zooms the timeline to a fault; `title` is markup.
    static func zoomLink(_ title: String, to row: FaultOutage) -> String {
        let margin = max(500_000_000, Int64(row.window.count) / 2)
        return
            "<a href=\"#timeline\" data-zoom=\"\(row.window.lowerBound - margin),\(row.window.upperBound + margin)\">\(title)</a>"
    }
}
