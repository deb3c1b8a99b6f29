import Chaos
import Clusters
import Faults

extension ClusterAdmin {
    /// The members that respond, are connected to a possible leader, and are not about to be hit by a fault.
    func healthyMembers() async -> [String] {
        let cluster = await self.roster.cluster
        let voters = await self.injector.reachability(of: cluster.voters.map(\.name))
        let all = await self.injector.reachability(of: cluster.members.map(\.name))
        let census = self.roster.observer.census
        return all.awake.filter { name in
            census.own.contains { $0.member == name && $0.isReachable }
                && voters.possibleLeaders.contains { all.hear(name, $0) }
        }
    }

    /// Throws `FaultNotReady` if the cluster has no quorum, which no `--force` can make up for.
    func requireLeader() async throws {
        guard await self.healthyMembers().isEmpty else { return }
        throw FaultNotReady(
            "the cluster has no quorum; start its members, heal its faults or restore a backup"
        )
    }

    /// Throws `FaultNotReady` unless a quorum remains while a member is down.
    func requireQuorum(without member: String) async throws {
        let voters = await self.roster.cluster.voters.map(\.name)
        try await self.requireQuorum(of: voters, without: [member])
    }

    /// Throws `FaultNotReady` unless a majority of these voters is healthy, apart from those excluded.
    func requireQuorum(of voters: [String], without excluded: [String] = []) async throws {
        let healthy = await self.healthyMembers().count {
            voters.contains($0) && !excluded.contains($0)
        }
        guard healthy * 2 <= voters.count else { return }
        throw FaultNotReady(
            "the cluster would lose its quorum, with \(healthy) of \(voters.count) voters available"
        )
    }

    /// Throws `FaultNotReady` unless these members are healthy.
    func requireHealth(of members: [String], _ reason: String = "") async throws {
        let healthy = await self.healthyMembers()
        guard let name = members.first(where: { !healthy.contains($0) }) else { return }
        throw FaultNotReady("\(name) is down, paused or cut off\(reason)")
    }
}
