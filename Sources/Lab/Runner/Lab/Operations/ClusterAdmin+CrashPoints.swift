import Clusters
import EtcdClient
import Faults

extension ClusterAdmin {
    /// Makes an idle member reach the crash points of a group, without changing a key.
    ///
    /// It never compacts, because that discards the users' history.
    func provoke(_ name: String, towards group: CrashPointGroup) async {
        guard group == .defrag else { return await self.proposeFiller() }
        guard let member = await self.roster.cluster[name] else { return }
        _ = try? await self.requestDefragmentation(of: member)
    }
}
