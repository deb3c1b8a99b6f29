import Assessments
import Clusters
import ClusterModel
import Documents
package import Experiments
import Histories
package import Reports
import Verdicts

package enum RunOutcomeText {
    /// The cost of each fault, the report's path, the command that repeats the run, and last the verdict.
    ///
    /// With `isBrief`, figures that the report has too are left out, so that a short run fits a screen.
    package static func text(
        _ report: RunReport,
        directory: RunDirectory,
        isBrief: Bool = false
    ) -> String {
        // The tables of an assessment would fill several screens.
        let review = report.reviewLines
        let tables =
            review.isEmpty ? report.terminalSections(isBrief: isBrief).flatMap(\.terminalLines) : []
        var notes = review.isEmpty ? report.outageNotes : []
        if !report.faults.isEmpty, let note = isBrief ? report.timesOrigin : report.timesNote {
            notes.append(note)
        }
        if !report.differences.isEmpty { notes.append(report.differences) }
        let security = report.details.security
        if !["", ResolvedCluster.noSecurity].contains(security) {
            notes.append("security: \(security)")
        }
        // The answers have scrolled away by now, and a verdict that holds does not approve them.
        if let summary = report.assessment.review?.summary {
            notes.append("Assessment: \(summary)")
        }
        var paths = ["report  \(directory.report)", "rerun   \(report.details.rerunCommand)"]
        if report.judgement.status == .inconclusive {
            let reason = report.judgement.undecided.first?.reason
            let section = reason.map { "#\($0.rawValue.lowercased())" } ?? ""
            paths.append("help    docs/lab/inconclusive.md\(section) in Tern's manual")
        }
        return [tables, review, notes + paths, report.judgement.lines].map {
            $0.drop(while: \.isEmpty)
        }
        .filter { !$0.isEmpty }.map { $0.joined(separator: "\n") }.joined(separator: "\n\n")
    }
}
