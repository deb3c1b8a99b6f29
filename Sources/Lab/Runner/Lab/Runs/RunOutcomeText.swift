import Basics
import Faults
package import Reports
import TerminalText
import Verdicts

package enum RunOutcomeText {
    /// The verdict, what each fault cost, where the report is and how to do it again.
    package static func text(_ report: RunReport, directory: RunDirectory) -> String {
        var lines = report.judgement.lines
        let rows = report.outages.map { Self.row($0, report) }
        if !rows.isEmpty {
            let head = ["fault", "hit", "new leader", "write outage", "read outage", "outcome"]
            lines += [""] + TextTable.lines([head] + rows).map { "  " + $0 }
        }
        let security = report.details.security
        lines += [""] + (security.isEmpty ? [] : ["security: \(security)"])
        lines += [
            "report  \(directory.report)", "again   \(report.details.rerunCommand)",
        ]
        return lines.joined(separator: "\n")
    }

    private static func row(_ outage: FaultOutage, _ report: RunReport) -> [String] {
        let fault = report.faults[outage.fault]
        let leader =
            switch outage.leadership {
            case .notHit: "not hit"
            case .kept(let member): "\(member) stayed"
            case .lost(after: 0): "no majority"
            case .lost: "none came"
            case .changed(let after, let member, let term):
                "\(Self.span(after)) (\(member), term \(term))"
            }
        return [
            fault.fault.description, Self.hit(fault), leader, Self.gap(outage.writeOutage),
            Self.gap(outage.readOutage), fault.outcome.rawValue,
        ]
    }

    /// The members of a process fault, the ordered pairs of a link fault, cut where there are many.
    private static func hit(_ fault: FaultRecord) -> String {
        let shown = fault.resolved.prefix(2).joined(separator: " ")
        return fault.resolved.count > 2 ? "\(shown) …" : shown
    }

    private static func gap(_ gap: Silence?) -> String {
        guard let gap else { return "-" }
        return gap.isClosed ? Self.span(gap.length) : "over \(Self.span(gap.length))"
    }

    private static func span(_ nanoseconds: Int64) -> String {
        let milliseconds = (max(0, nanoseconds) + 500_000) / 1_000_000
        return SpanText.print(milliseconds * 1_000_000)
    }
}
