import Basics
import Faults
package import Reports
import TerminalText
import Verdicts

package enum RunOutcomeText {
    /// The verdict, what each fault cost, where the report is and how to do it again.
    package static func text(_ report: RunReport, directory: RunDirectory) -> String {
        var lines = report.judgement.lines
        let rows = report.outages.flatMap { Self.rows($0, report) }
        if !rows.isEmpty {
            let subject = report.outageSubject.uppercased()
            let head = [subject, "NEW LEADER", "WRITE OUTAGE", "READ OUTAGE", "RECOVERY"]
            let width = TextWrap.standardWidth - 2
            let table = TextTable.lines([head] + rows, wrapping: 0, to: width)
            lines += [""] + (table + report.outageNotes).map { "  " + $0 }
        }
        let elections = ElectionWords.rows(of: report)
        if !elections.isEmpty {
            let head = ElectionWords.heads.map { $0.uppercased() }
            let table = TextTable.lines(
                [head] + elections,
                wrapping: 1,
                to: TextWrap.standardWidth - 2
            )
            lines += [""] + table.map { "  " + $0 }
        }
        let security = report.details.security
        lines += [""] + (security.isEmpty ? [] : ["security: \(security)"])
        lines += [
            "report  \(directory.report)", "rerun   \(report.details.rerunCommand)",
        ]
        return lines.joined(separator: "\n")
    }

    /// One row, and for a restore a second one with the outages after its completion.
    private static func rows(_ outage: FaultOutage, _ report: RunReport) -> [[String]] {
        let fault = report.faults[outage.fault]
        let leader =
            switch outage.leadership {
            case _ where outage.isElectionCutShort: FaultOutage.notMeasurable
            case .notHit: report.leaderText(sparedBy: fault)
            case .kept(let member): "still \(member)"
            case .lost(after: 0): "no quorum"
            case .lost: "none elected"
            case .changed(let after, let member, let term):
                "\(Self.span(after)) (\(member), term \(term))"
            }
        let outages = [outage.writeOutage, outage.readOutage].map {
            outage.areOutagesCutShort ? FaultOutage.notMeasurable : Self.gap($0)
        }
        let (start, end) = ([Self.title(fault), leader], [outage.recovery.map(Self.span) ?? "-"])
        guard fault.isRestore else { return [start + outages + end] }
        let downtimes = [outage.writeDowntime, outage.readDowntime].map(Self.gap)
        return [start + downtimes + end, ["after the restore", ""] + outages + [""]]
    }

    /// The fault with its resolved targets, and its outcome if it failed.
    ///
    /// A path cannot be wrapped, so only its last component is shown.
    private static func title(_ fault: FaultRecord) -> String {
        let title = fault.rowTitle.split(separator: " ")
            .map { $0.first == "/" ? "…/\($0.split(separator: "/").last ?? "")" : String($0) }
            .joined(separator: " ")
        return switch fault.outcome {
        case .effective: fault.missedItsPoint ? "\(title) (missed its point)" : title
        case _ where fault.isOperation: "\(title) (failed)"
        case .ineffective: "\(title) (did not take effect)"
        case .notHealed: "\(title) (did not heal)"
        }
    }

    private static func gap(_ gap: Silence?) -> String {
        guard let gap else { return "-" }
        return gap.isClosed ? Self.span(gap.length) : "over \(Self.span(gap.length))"
    }

    private static func span(_ nanoseconds: Int64) -> String {
        Figures.duration(max(0, nanoseconds))
    }
}
