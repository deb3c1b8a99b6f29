import Launchers
import ClusterModel
import EtcdAPI
import EtcdClient
import Faults

extension ClusterAdmin {
    /// Makes an idle member reach the crash points of a group, without changing a key.
    ///
    /// It never compacts, because that discards the users' history.
    func provoke(_ name: String, towards group: CrashPointGroup) async {
        let cluster = await self.roster.cluster
        guard cluster.hasEtcdAPI, let member = cluster[name] else { return }
        switch group {
        case .defrag: _ = try? await self.requestDefragmentation(of: member)
        // A filler leaves etcd's backend unchanged. A run has its workload for that.
        case .backend where !self.isOwnedByRun:
            _ = try? await self.clients.client(of: member).leaseGrant(LeaseGrantRequest(ttl: 1))
        default: await self.proposeFiller()
        }
    }
}
