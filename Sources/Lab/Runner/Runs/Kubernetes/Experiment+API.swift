import ClusterModel
import Clusters
import Workloads

extension Experiment {
    func checkAPIWorkload(on cluster: ResolvedCluster) throws {
        guard self.workload.kind.needsAPIServers else { return }
        if self.pinning != nil || self.workload.sharesStream == true
            || self.workload.readDelay != nil
        {
            throw UnfitExperiment(
                description:
                    "clientPinning, sharedStream and readDelay do not apply to the workload \"api\""
            )
        }
        if cluster.kubernetes == nil {
            throw UnfitExperiment(
                description:
                    "the workload \"api\" needs apiservers: add \"kubernetes: {}\" to \(self.clusterFile)"
            )
        }
    }
}

extension RunSupervision {
    /// The apiservers if the workload needs them, and otherwise the members.
    package func loadTarget() async throws -> any LoadTarget {
        self.session.experiment.workload.kind.needsAPIServers
            ? try await APITarget(self) : self.roster
    }
}
