import YAMLFiles
import Basics
import ClusterModel
import Clusters
package import Faults
import Platform
import Verdicts
import Workloads

extension Experiment {
    /// The experiment as a file in which nothing is left to draw: the seed, every weight, and the
    /// schedule that a nemesis drew.
    ///
    /// It can be run itself, from wherever it lies, and then does the same again, as far as a real
    /// cluster can. `clusterPath` replaces the absolute path of its cluster file.
    package func resolvedText(
        schedule: FaultSchedule,
        seed: UInt64,
        clusterPath: String? = nil
    ) -> String {
        // Fails only when the working directory is gone.
        var resolved = self
        resolved.clusterFile =
            clusterPath ?? (try? Files.absolute(self.clusterFile)) ?? self.clusterFile
        resolved.flags = self.flags.map { Flag($0.name, values: [$0.chosen(seed: seed).value]) }
        (resolved.seed, resolved.disturbance) = (seed, .schedule(schedule))
        return
            "# \(UnitText.comment(self.file)), with all random choices generated from seed \(seed).\n"
            + ExperimentDescription.experiment.document(resolved).yaml(inlineFrom: 2)
    }

    /// The rate as a file writes it: without a fraction where it has none.
    package var rateText: String {
        self.rate == self.rate.rounded() ? "\(Int(self.rate))" : "\(self.rate)"
    }

}

extension Expectations {
    func limits(_ subject: PercentileLimit.Subject, max: Int64?) -> JSONText? {
        let percentiles = self.percentiles.filter { $0.subject == subject }.map {
            ("p\($0.percent)", JSONText.span($0.limit))
        }
        guard !percentiles.isEmpty else { return max.map(JSONText.span) }
        return .object(percentiles + (max.map { [("max", JSONText.span($0))] } ?? []))
    }
}

extension JSONText {
    static func span(_ nanoseconds: Int64) -> JSONText { .string(SpanText.print(nanoseconds)) }
}
