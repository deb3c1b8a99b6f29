import Documents
package import Experiments
package import Reports

package enum RunOutcomeText {
    /// The verdict, the cost of each fault, the report's path and the command that repeats the run.
    package static func text(_ report: RunReport, directory: RunDirectory) -> String {
        var lines = report.judgement.lines + report.terminalSections.flatMap(\.terminalLines)
        let notes =
            report.outageNotes
            + (report.faults.isEmpty ? [] : [report.timesNote].compactMap(\.self))
        if !notes.isEmpty { lines += [""] + notes }
        let security = report.details.security
        lines += [""] + (security.isEmpty ? [] : ["security: \(security)"])
        lines += ["report  \(directory.report)", "rerun   \(report.details.rerunCommand)"]
        return lines.joined(separator: "\n")
    }
}
