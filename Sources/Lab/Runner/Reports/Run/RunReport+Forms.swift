import Documents
import Results
import ResultText
import TerminalText
import Verdicts

package enum ReportForm: String, Sendable, CaseIterable {
    /// One offline page.
    case html
    /// `verdict.json`.
    case json
    /// `summary.md`.
    case markdown = "md"
    case junit

    package var fileName: String {
        switch self {
        case .html: "report.html"
        case .json: "verdict.json"
        case .markdown: "summary.md"
        case .junit: "junit.xml"
        }
    }
}

extension RunReport {
    package func text(as form: ReportForm) -> String {
        switch form {
        case .html:
            var document = self.document(hasCharts: true)
            document.timelineData = TimelineDrawing(self, isLive: false).data
            document.momentData = MomentData(of: self).json
            return HTMLPage.text(of: document)
        case .json: return VerdictJSON.text(self)
        case .markdown: return Markdown.text(of: self.document(hasCharts: false))
        case .junit:
            // The cases must not depend on which lines a program has printed.
            var result = self.result
            result.checks += self.evaluation.unusedProgramChecks
            return result.junitXML(
                experiment: self.details.experiment,
                store: StoreName.text(self.details.store),
                duration: self.duration,
                rerunCommand: self.details.rerunCommand
            )
        }
    }
}
