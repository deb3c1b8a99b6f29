package import Experiments
import Basics
import Faults
package import Reports
import TerminalText
import Verdicts

package enum RunOutcomeText {
    /// The verdict, what each fault cost, where the report is and how to do it again.
    package static func text(_ report: RunReport, directory: RunDirectory) -> String {
        var lines = report.judgement.lines
        let rows = report.clusterOutages.flatMap { Self.rows($0, report) }
        if !rows.isEmpty {
            let subject = report.outageSubject.uppercased()
            let head = [subject, "NEW LEADER", "WRITE OUTAGE", "READ OUTAGE", "RECOVERY"]
            lines += Self.table([head] + rows)
        }
        lines += report.outageNotes.map { "  " + $0 }
        for table in report.figureTables {
            let head = table.heads.map { $0.uppercased() } + table.members
            lines += Self.table([head] + table.rows)
        }
        if !report.findings.isEmpty {
            lines += ["", "  FINDINGS"] + report.findings.map { "  \($0)" }
        }
        if let note = report.timesNote, !report.faults.isEmpty { lines += ["", note] }
        let security = report.details.security
        lines += [""] + (security.isEmpty ? [] : ["security: \(security)"])
        lines += [
            "report  \(directory.report)", "rerun   \(report.details.rerunCommand)",
        ]
        return lines.joined(separator: "\n")
    }

    private static func table(_ rows: [[String]]) -> [String] {
        let width = TextWrap.standardWidth - 2
        return [""] + TextTable.lines(rows, wrapping: 0, to: width).map { "  " + $0 }
    }

    /// One row, and a second with the time without a quorum or the outages after a restore.
    private static func rows(_ row: FaultOutage, _ report: RunReport) -> [[String]] {
        let (fault, words) = (report.faults[row.fault], OutageWords(report: report))
        let title = fault.shortTitle + (OutageWords.problem(fault).map { " (\($0))" } ?? "")
        let gaps = [OperationClass.write, .read].map { kind in
            let (outage, downtime) = row.figures(of: kind)
            let isWord = row.areOutagesCutShort || (downtime ?? outage)?.gap == 0
            return isWord ? words.gap(in: kind, of: row)[0] : Self.gap(downtime ?? outage)
        }
        let first =
            [title, words.newLeader(row)] + gaps + [row.recovery.map(OutageWords.time) ?? "-"]
        let outages = [row.writeOutage, row.readOutage]
        if fault.isRestore {
            return [first, ["… after the restore", ""] + outages.map(Self.gap) + [""]]
        }
        let parts = outages.map { $0?.withoutQuorum ?? 0 }
        guard !row.areOutagesCutShort, parts != [0, 0] else { return [first] }
        return [
            first,
            ["… without a quorum", Self.uncounted(row)]
                + parts.map { $0 == 0 ? "none" : Self.span($0) } + [""],
        ]
    }

    /// The part of an election that its time leaves out.
    private static func uncounted(_ row: FaultOutage) -> String {
        guard case .changed(let counted, _, _) = row.leadership,
            let whole = row.vacancy?.time.count,
            whole > counted
        else { return "" }
        return "plus " + Self.span(Int64(whole) - counted)
    }

    private static func gap(_ outage: Outage?) -> String {
        guard let outage else { return "-" }
        return outage.gap == 0 ? "none" : (outage.isClosed ? "" : "over ") + Self.span(outage.gap)
    }

    private static func span(_ nanoseconds: Int64) -> String {
        SpanText.rounded(max(0, nanoseconds))
    }
}
