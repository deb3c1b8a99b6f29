import Basics
import ClusterModel
import Clusters
import Experiments
import Faults
import Histories
import Platform
import Verdicts
import Workloads

/// Runs on services, of which the lab knows only their promises.
extension ExperimentGenerator {
    /// The experiment has no steps if the cluster allows none of the drawn faults.
    ///
    /// It has no audit, because a system may refuse an operation by design.
    mutating func experiment(
        on cluster: ResolvedCluster,
        file: String,
        against promises: Promises,
        damagesDisks: Bool
    ) throws -> Experiment {
        var experiment = self.blankExperiment(file: file)
        var promises = promises
        if let kind = self.workloadKind { promises.workloads = [kind.rawValue] }
        experiment.use(try self.one(of: promises.checkedWorkloads()))
        experiment.expect(promises)
        experiment.clients = cluster.replicas.count * 2
        experiment.rate = self.one(of: [30, 60])
        if experiment.expectations.isolation != nil {
            // Most anomalies need transactions that overlap.
            experiment.clients = max(experiment.clients, 8)
            experiment.rate *= 20
        }
        experiment.clientTimeout = self.time(1_000, 2_000, 5_000)
        if self.isDense {
            // A client that waits for a lost leader sends nothing to the next one.
            let failover = self.failover(of: cluster)
            experiment.clientTimeout = self.random.timeOnLogScale(in: failover / 2...failover * 2)
        }
        experiment = self.rescheduled(experiment, on: cluster, damagesDisks: damagesDisks)
        // With few writes the members' logs stay equal, so that each of them can win an election.
        if experiment.steps.contains(where: { $0.condition != nil }), self.random.chance(0.5),
            experiment.expectations.isolation == nil
        {
            experiment.rate = 3
            // Every request of a rare action could meet a fault.
            experiment.workload.weights = experiment.workload.resolvedWeights.map {
                .init($0.action, min(1, $0.weight))
            }
        }
        return experiment
    }
}
