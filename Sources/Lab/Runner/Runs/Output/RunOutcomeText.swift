import Documents
package import Experiments
package import Reports

package enum RunOutcomeText {
    /// The verdict, the cost of each fault, the report's path and the command that repeats the run.
    package static func text(_ report: RunReport, directory: RunDirectory) -> String {
        // The tables of an assessment would fill several screens.
        let review = report.reviewLines
        var lines =
            report.judgement.lines
            + (review.isEmpty ? report.terminalSections.flatMap(\.terminalLines) : review)
        var notes = review.isEmpty ? report.outageNotes : []
        if !report.faults.isEmpty, let note = report.timesNote { notes.append(note) }
        if !report.differences.isEmpty { notes.append(report.differences) }
        if !notes.isEmpty { lines += [""] + notes }
        let security = report.details.security
        lines += [""] + (security.isEmpty ? [] : ["security: \(security)"])
        lines += ["report  \(directory.report)", "rerun   \(report.details.rerunCommand)"]
        return lines.joined(separator: "\n")
    }
}
