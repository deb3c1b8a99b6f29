import ClusterModel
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
