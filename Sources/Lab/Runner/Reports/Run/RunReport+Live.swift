import Basics
import Checkers
import Documents
import Faults
package import Histories
import LabEvents
import Results
import ResultText
import Timelines
import Verdicts

extension RunReport {

    /// A report on a history that is still growing, up to the time `now`; it runs no checker.
    ///
    /// `finding` is the violation that the online check has found in this history.
    package init(growing history: History, now: Int64, finding: Violation?) {
        var history = history
        history.events.append(LabEvent(time: now, name: "now"))
        // A request in flight would be drawn as a timeout. A witness names operations by position.
        if finding == nil { history.operations.removeAll { $0.ret == .max && $0.error == 0 } }
        let outcome = CheckOutcome(violations: finding.map { [$0] } ?? [])
        self.init(
            RunEvaluation(analysis: RunAnalysis(of: history), outcome: outcome),
            details: RunDetails()
        )
    }

    /// The parts of the page that the board shows, as one line of JSON.
    ///
    /// `timeline`, `witness` and `results` are markup, in which all outside text is escaped. The rest is text.
    package var boardJSON: String {
        // The board shows the IDs, which `tern heal` takes.
        var live = self
        live.faultNumbers = [:]
        let words = self.timeWords
        func markup(_ sections: [Section?]) -> JSONText {
            .string(sections.compactMap { $0.map(HTMLPage.markup) }.joined())
        }
        // Without faults, there is no outage table for its notes.
        let remarks =
            self.result.remarks.map(\.text) + (self.faults.isEmpty ? self.outageNotes : [])
        let results = [
            Section("remarks", "Notes", .paragraphs(remarks)),
            live.result.expectationsSection(isLive: true),
        ]
        let isLoading = self.timeline.phases.last?.event == .load
        let faults = self.times.clusterSteps.suffix(HTMLPage.rowLimit).map { step -> JSONText in
            let fault = self.faults[step.position]
            // The history lacks the start of an older fault, and so its figures.
            let isWhole = fault.requestedStart >= 0
            // A workload that began later has missed the start of the outage.
            let isLoaded = fault.requestedStart >= self.evaluation.analysis.writes.load.lowerBound
            let hasWrites =
                isWhole && isLoaded && (step.writes.own ?? step.writes.downtime) != nil
            let writes = words.gap(in: .write, of: step).map {
                isLoading ? $0.replacing(TimeWords.openMark, with: " so far") : $0
            }
            let failover = isWhole ? words.failover(step) : nil
            return .object([
                ("id", .integer(fault.id)),
                ("title", .string(fault.withProblem(fault.title))),
                ("newLeader", .string(isWhole ? words.newLeader(step) : "")),
                ("writeOutage", .string(hasWrites ? writes.joined(separator: ", ") : "")),
                ("failover", .string(failover ?? "")),
            ])
        }
        return JSONText.object([
            ("timeline", markup([live.timelineSection(isLive: true)])),
            ("data", .string(TimelineDrawing(live, isLive: true).data)),
            ("witness", markup([live.violationSection(isLive: true)])),
            ("members", .strings(self.timeline.members.map(\.name))),
            ("faults", .array(faults)),
            (
                "results",
                markup(results + live.figureSections)
            ),
        ]).compact(.plain)
    }
}
