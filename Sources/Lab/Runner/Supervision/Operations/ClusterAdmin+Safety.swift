import Chaos
import ClusterModel
import Clusters
import EtcdAPI
import EtcdClient
import Faults
import LabPlatform
import Launchers
import Planning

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
        guard await !self.mayHaveQuorum() else { return }
        guard !self.isOwnedByRun else { throw FaultNotReady("the cluster has no quorum") }
        let cluster = await self.roster.cluster
        // The lab's own connections need a moment after a host has returned.
        if cluster.members.contains(where: { !$0.isLocal }) {
            let hasQuorum = await pollUntil(within: .seconds(5)) { await self.mayHaveQuorum() }
            if hasQuorum { return }
        }
        throw await self.lackOfQuorum()
    }

    func mayHaveQuorum() async -> Bool {
        guard await !self.healthyMembers().isEmpty else { return false }
        // In a run, the lab knows every fault. Elsewhere a member can be lost without one.
        if self.isOwnedByRun || !self.roster.observer.census.claimants.isEmpty { return true }
        let absent = await self.absentVoters()
        return await self.roster.cluster.hasRoom(toLose: absent)
    }

    func lackOfQuorum() async -> FaultNotReady {
        if let cause = await self.cannotSee() { return FaultNotReady(cause) }
        let cluster = await self.roster.cluster
        let observation = await self.observation()
        // Only an answer shows here that a member has its data.
        let advice =
            cluster.protectsData && !observation.voters.contains(where: \.service.answers)
            ? "that command names the remedy"
            : cluster.advice(for: .withoutQuorum(in: observation))
        return FaultNotReady(
            "the cluster has no quorum; start its members with tern up \(cluster.name), or heal its"
                + " faults. If they are lost for good, \(advice)"
        )
    }

    func absentVoters() async -> [String] {
        let healthy = await self.healthyMembers()
        return await self.roster.cluster.voters.map(\.name).filter { !healthy.contains($0) }
    }

    /// Throws if the store rejects a membership change because of a voter that is unavailable.
    ///
    /// The same error also lasts for 5 s after a voter connects, and in a run until a fault is healed.
    func explainReconfigurationCheck(_ error: EtcdClientError, goal: String) async throws {
        guard !self.isOwnedByRun,
            error.etcdError == .unhealthy || error.etcdError == .memberNotEnoughStarted,
            await self.roster.cluster.pendingOperation?.fault.isForced == true
        else { return }
        let changed = await self.roster.cluster.pendingOperation?.members ?? []
        guard let absent = await self.absentVoters().first(where: { !changed.contains($0) })
        else { return }
        throw ControlError(
            "cannot \(goal): the store's strict-reconfig-check rejects it while \(absent) is"
                + " unavailable; start, replace or remove \(absent) first"
        )
    }

    /// Throws `FaultNotReady` unless these members are healthy.
    func requireHealth(of members: [String], _ reason: String = "") async throws {
        let healthy = await self.procedures.healthyMembers()
        guard let name = members.first(where: { !healthy.contains($0) }) else { return }
        throw FaultNotReady(await self.absence(of: name) + reason)
    }

    /// A clause with the reason why a member is not healthy.
    func absence(of name: String) async -> String {
        if let expiry = await self.injector.activeRecords.first(where: {
            $0.fault.kind == .expireCertificate && $0.resolved.contains(name)
        }) {
            return "the certificate of \(name) has expired; tern heal \(expiry.id) renews it"
        }
        if await self.roster.cluster.protectsData, let cause = await self.silence(of: name) {
            return cause
        }
        return "\(name) is down, paused or partitioned"
    }
}
