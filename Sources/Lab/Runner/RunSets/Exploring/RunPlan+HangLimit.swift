import ClusterModel
import Clusters
import Experiments
import Faults
import Platform

extension RunPlan.Options {
    /// The nanoseconds after which a run of a search, or its replay, counts as hung.
    func hangLimit() throws -> Int64 {
        let experiment = try self.experiment()
        let file = experiment.clusterFile
        let step = try ClusterSpec.load(file).serviceStepTimeMax
        let operations = experiment.steps.count { $0.isDuringFaults == true }
        // The start counts as one more step.
        var limit =
            Duration.seconds(300) + step
            * (max(operations, ExperimentGenerator.serviceStepsMax) + 1)
        limit += .nanoseconds(experiment.duration)
        for program in experiment.programs {
            limit += program.service.readiness.timeout + .nanoseconds(program.wait ?? 0)
        }
        if !experiment.programs.isEmpty {
            // Each step, and the end of the run, may wait for a lease and for a holder.
            limit += Duration.seconds(400) * (experiment.steps.count + 1)
        }
        return min(limit, .seconds(86_400)).nanoseconds
    }
}
