import Faults
import Histories
import LabEvents
import Results
package import ResultText
import Timelines
import Verdicts

extension RunReport {
    package var timeWords: TimeWords { TimeWords(self.times) }

    /// The interval in which a fault was in effect, or an operation in progress.
    func effectiveTime(of fault: FaultRecord) -> String {
        let start = fault.isOperation ? fault.requestedStart : fault.effectiveStart
        return self.clock.window(start, fault.effectiveEnd)
    }

    /// Explains the figures of the outage table that a restore or a program affects.
    package var outageNotes: [String] {
        var notes: [String] = []
        if self.history.program != nil, !self.clusterOutages.isEmpty {
            let load = self.history.operations.isEmpty ? "" : " and the built-in workload"
            notes.append(
                "Elections and outages are those of the cluster\(load), not of your program."
            )
        }
        if self.evaluation.analysis.program.holders.takeovers.contains(where: { !$0.idle.isEmpty })
        {
            notes.append("A takeover does not count the time in which no instance could work.")
        }
        if let gap = self.times.longestInaction {
            let length = SpanText.rounded(gap.least)
            notes.append(
                gap.most == nil
                    ? "Your program did not act again in the \(length) after its last action."
                    : "The longest time without an action of your program was \(length)."
            )
        }
        return notes + self.timeWords.restoreNotes
    }
}
