import Faults
import Histories
import Results
import LabEvents
import TerminalText
import Timelines
import Verdicts

extension RunReport {
    /// The limit of the report's times; nil for a history that no run on real processes recorded.
    package var timesNote: String? {
        self.timesOrigin.map {
            [$0, self.resolutionNote].compactMap(\.self).joined(separator: " ")
        }
    }

    package var timesOrigin: String? {
        guard self.timeline.start(of: .setup) != nil else { return nil }
        return self.history.isOfExistingCluster || self.details.links == "hosts"
            ? "The times are those of this cluster's machines under this load."
            : "The times are those of this machine, and will differ in production."
    }

    /// Nil for a run without writes.
    private var resolutionNote: String? {
        let analysis = self.evaluation.analysis
        guard let writes = analysis.writes.resolution else { return nil }
        let parts = [
            "\(SpanText.rounded(self.times.electionResolution.nanoseconds)) for elections",
            analysis.reads.resolution.map { "\(SpanText.rounded($0)) for read outages" },
        ]
        return "Their resolution is \(parts.compactMap(\.self).joined(separator: ", "))"
            + " and \(SpanText.rounded(writes)) for write outages."
    }
}
