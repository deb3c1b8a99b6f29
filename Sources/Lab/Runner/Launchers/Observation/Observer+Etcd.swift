import Clusters
import ClusterModel
import EtcdAPI
import EtcdClient
import Faults
import GRPCTransport

extension Observer {
    /// An observer that polls Maintenance.Status.
    package static func etcd(_ clients: MemberClients) -> Observer {
        Observer(members: clients.access.cluster.members) { await clients.observe($0) }
    }
}

extension MemberClients {
    fileprivate func observe(_ resolved: ResolvedMember) async -> MemberObservation {
        let member = resolved.name
        do {
            var status = StatusResponse()
            if self.access.cluster.lacks.contains(.leader) {
                // Such a store may refuse serializable reads, which kube-apiserver never sends.
                let read = RangeRequest(key: Array("tern/ready".utf8))
                status.header = try await self.client(of: resolved).range(read).header
            } else {
                status = try await self.status(of: resolved)
            }
            var observation = MemberObservation(member: member, isReachable: true)
            observation.clusterID = status.header?.clusterID
            observation.memberID = status.header?.memberID ?? 0
            observation.leaderID = status.leader
            observation.term = status.raftTerm
            observation.revision = status.header?.revision ?? 0
            observation.raftIndex = status.raftIndex
            observation.appliedIndex = status.raftAppliedIndex
            observation.databaseBytes = status.dbSize
            observation.version = status.version
            let alarms = ["NOSPACE", "CORRUPT"].filter { name in
                status.errors.contains { $0.contains(name) }
            }
            observation.alarms = alarms.isEmpty ? nil : alarms
            return observation
        } catch {
            // What the member says itself, and its silence, are signs of a process.
            let isRefused = error.origin != .server && error.code != .deadlineExceeded
            return .unreachable(member, error.message, isRefused: isRefused)
        }
    }
}
