import Assessments
import Checkers
package import Documents
import Faults
import Histories
import LabEvents
import ResultText
import TerminalText
import Timelines
import Verdicts

extension RunReport {
    /// The tables and observations that the terminal prints before the checks.
    package func terminalSections(isDetailed: Bool) -> [Section] {
        let first = [
            EndpointWords(report: self)?.section,
            self.timeWords.terminalTable(isDetailed: isDetailed),
        ]
        guard !isDetailed else {
            return (first + self.figureSections + [self.findingsSection]).compactMap(\.self)
        }
        // Failed requests are the subject of a run on Kubernetes.
        let failures = self.evaluation.analysis.isLoadOnAPI ? self.failures : nil
        return (first + [self.takeovers, failures, self.components]).compactMap(\.self)
    }

    /// Nil for a system, and for a history that does not name its store.
    package var storeSentence: String? {
        guard self.history.hasEtcdAPI, !self.details.store.isEmpty else { return nil }
        let hasChanged = !self.timeline.storeChanges(until: self.duration).isEmpty
        return "The \(hasChanged ? "first " : "")store was \(StoreName.text(self.details.store))."
    }

    /// The lines below the short table of faults, which explain its figures.
    package var tableNotes: [String] {
        let words = self.timeWords
        guard words.terminalTable(isDetailed: false) != nil else { return [] }
        // The figures are a side issue if the data is wrong.
        guard self.outcome.violations.isEmpty else {
            return [words.sharedMarkNote].compactMap(\.self)
        }
        let meaning =
            "In an outage, no write or no read succeeded. Recovery counts from a fault's end."
        let failures = self.evaluation.analysis.isLoadOnAPI ? self.failuresNote : nil
        let legend = [meaning, failures, self.timesOrigin].compactMap(\.self).joined(separator: " ")
        return [words.sharedMarkNote, legend].compactMap(\.self)
    }

    /// Whether a violation's facts can stand for the tables, because these add only the figures of faults that worked.
    package var hasPlainTables: Bool {
        self.terminalSections(isDetailed: false).count == 1
            && self.faults.allSatisfy { $0.problem == nil }
    }

    /// Explains the columns of the failed requests; nil without that table.
    package var failuresNote: String? {
        self.failures.map { _ in
            "APPLICATION is the share \(self.applicationText), and CLIENTS that of the lab's own clients. A timeout also stands for the requests that it held up."
        }
    }

    /// The notes and observations that neither the short table nor a check states.
    package var unstatedFindings: [String] {
        let checksLosses = self.expectations.contains { $0.name == .lostAcks && $0.isApplicable }
        return self.outageNotes
            + self.overview.findings
            .filter { !$0.repeatsTable && !(checksLosses && $0.kind == .lostWrites) }
            .map(\.sentence)
    }
}
