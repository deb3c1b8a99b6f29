package import ClusterModel
import Clusters

extension Doctor {
    /// The program of a control plane's endpoint; nothing for a cluster without one.
    package static func examineEndpoint(of cluster: ResolvedCluster) -> [Finding] {
        guard let balancer = HAProxy(cluster) else { return [] }
        guard let obstacle = balancer.obstacle else {
            return [Finding("haproxy", .ok, balancer.path)]
        }
        return [Finding("haproxy", .fail, obstacle, advice: HAProxy.remedy)]
    }
}
