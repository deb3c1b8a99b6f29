import EtcdAPI
import EtcdClient
import GRPCTransport
import NIOPosix

extension Observer {
    /// An observer that asks members by Maintenance.Status, over a connection each.
    package static func etcd(_ access: ClusterAccess) -> Observer {
        let members = access.cluster.members
        let clients = Dictionary(
            uniqueKeysWithValues: members.map { member in
                let client = access.client(
                    of: member,
                    way: .direct,
                    group: .singletonMultiThreadedEventLoopGroup
                ) {
                    // A member that does not answer within this time is reported as silent, and asked again.
                    $0.timeout = .milliseconds(500)
                }
                return (member.name, client)
            }
        )
        return Observer(members: members) { member in
            guard let client = clients[member.name] else {
                return .unreachable(
                    member.name,
                    "no client is configured for this member",
                    isRefused: false
                )
            }
            return await client.observe(member.name)
        } closing: {
            for client in clients.values { await client.shutdown() }
        }
    }
}

extension EtcdClient {
    /// A token that has ended says nothing about the member, and must not look like a leader's loss.
    private func statusWithLogin() async throws(EtcdClientError) -> StatusResponse {
        do {
            return try await self.status()
        } catch {
            guard error.wantsLogin else { throw error }
            return try await self.status()
        }
    }

    fileprivate func observe(_ member: String) async -> MemberObservation {
        do {
            let status = try await self.statusWithLogin()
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
            return observation
        } catch {
            // What the member says itself, and its silence, are signs of a process.
            let isRefused = error.origin != .server && error.code != .deadlineExceeded
            return .unreachable(member, error.message, isRefused: isRefused)
        }
    }
}
