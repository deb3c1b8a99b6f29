import Assessments
import ClusterModel
import Clusters
package import Experiments
import Faults
import Histories
import LabEvents
package import Reports
import Results
import ResultText

/// The result of a run in the terminal, with the commands that follow from it.
package struct RunOutcomeText {
    private let report: RunReport
    private let directory: RunDirectory

    package init(_ report: RunReport, directory: RunDirectory) {
        self.report = report
        self.directory = directory
    }

    /// One table of faults, the checks, the next commands and last the verdict.
    package var short: String {
        self.terminal.short(
            self.tables(isDetailed: false, notes: self.isAssessment ? [] : self.report.tableNotes),
            areOptional: self.report.hasPlainTables,
            observations: self.isAssessment ? [] : self.report.unstatedFindings
        )
    }

    /// The same with all figures, and all evidence of a violation.
    package var detailed: String {
        var notes: [String] = []
        if !self.isAssessment {
            notes = [self.report.failuresNote].compactMap(\.self) + self.report.outageNotes
        }
        if !self.report.faults.isEmpty, let note = self.report.timesNote { notes.append(note) }
        return self.terminal.detailed(self.tables(isDetailed: true, notes: notes))
    }

    private var terminal: TerminalReport {
        TerminalReport(
            self.report.result,
            answers: self.report.reviewLines,
            closing: self.remarks + self.commands,
            store: self.report.storeSentence
        )
    }

    private var isAssessment: Bool { self.report.overview.review != nil }

    /// Omits an assessment's tables, which would fill several screens.
    private func tables(isDetailed: Bool, notes: [String]) -> TerminalReport.Tables {
        let sections = self.isAssessment ? [] : self.report.terminalSections(isDetailed: isDetailed)
        return TerminalReport.Tables(sections: sections, notes: notes)
    }

    private var remarks: [String] {
        var remarks = [self.report.differences].filter { !$0.isEmpty }
        let security = self.report.details.security
        if !["", ResolvedCluster.noSecurity].contains(security) {
            remarks.append("security: \(security)")
        }
        // The answers have scrolled away by now, and a verdict that holds does not approve them.
        if let summary = self.report.overview.review?.summary {
            remarks.append("Assessment: \(summary)")
        }
        return remarks
    }

    private var commands: [String] {
        let result = self.report.result
        // The commands find a run in the default directory by its ID.
        let isListed = self.directory.path == ".tern/runs/\(self.report.details.id)"
        let run = ShellWord.line([isListed ? self.report.details.id : self.directory.path])
        var lines: [String] = []
        if let explanation = result.explanations.first, !self.report.history.isOfExistingCluster {
            let time = (explanation.focus + 500_000) / 1_000_000 * 1_000_000
            lines.append("logs    tern logs --run \(run) --at \(SpanText.print(time))")
        }
        if result.remarks.contains(where: { $0.kind == .shrink }) {
            lines.append("shrink  tern shrink \(run)")
        }
        lines += [
            "report  \(self.directory.report)", "rerun   \(self.report.details.rerunCommand)",
        ]
        if result.status == .inconclusive {
            let section = result.doubts.first.map { "#\($0.reason.rawValue.lowercased())" } ?? ""
            lines.append("help    docs/lab/inconclusive.md\(section) in Tern's manual")
        }
        return lines
    }
}
