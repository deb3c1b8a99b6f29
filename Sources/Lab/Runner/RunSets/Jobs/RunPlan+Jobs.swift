import ClusterCommands
import ClusterModel
import Clusters
import Experiments
import Faults
import Platform
import Verdicts

extension RunPlan.Options {
    /// The default number of jobs suits runs of up to this many operations a second.
    private static let sharedRateMax = 300.0

    /// The jobs for repetitions of this run.
    ///
    /// By default they run side by side only where that cannot change a verdict. The lab does not know
    /// whether the user's files and programs share a port or a path, and other runs would lengthen times.
    func jobs(_ requested: Int?) throws -> Jobs {
        var options = self
        let (experiment, spec) = try options.experimentAndCluster()
        let cluster = try spec.withoutData().resolve()
        if let requested {
            guard requested == 1 || !cluster.usesSystemd else {
                throw UnfitExperiment(description: "several --jobs need the launcher process")
            }
            return Jobs(requested)
        }
        let isPlainCluster =
            try experiment.shippedClusterName() != nil && cluster.hasBuiltInStore
            && !cluster.usesSystemd && cluster.serviceNames.isEmpty
        let hasOwnFiles =
            !experiment.programs.isEmpty || experiment.data != nil
            || experiment.steps.contains { $0.fault.backupFile?.contains("/") == true }
        let isLight = experiment.rate <= Self.sharedRateMax
        return Jobs(
            isPlainCluster && isLight && !hasOwnFiles && !experiment.measuresTimes ? nil : 1
        )
    }
}

extension Experiment {
    /// Whether its verdict depends on the speed of the machine.
    var measuresTimes: Bool {
        let expected = self.expectations
        return expected.limitsAvailability
            || expected.leaderOverlap != nil || expected.convergesWithin != nil
            || expected.takeoverWithin != nil
            || self.programs.contains { $0.wait != nil } || self.disturbance == .assessment
    }
}
