import Basics
import Chaos
import ClusterModel
import Clusters
import EtcdAPI
import EtcdClient
import Faults
import Launchers
import Planning

/// What the lab can tell of a cluster that others use and change too. In a run, it knows every fault and member.
extension ClusterAdmin {
    /// The members that only the store lists, or the last known ones while no member answers.
    func unknownMembers() async -> [UnknownMember] {
        let cluster = await self.roster.cluster
        guard !self.isOwnedByRun, cluster.hasBuiltInStore else { return [] }
        let census = self.roster.observer.census
        let source = census.claimants.first ?? census.own.first(where: \.isReachable)
        if let member = source.flatMap({ cluster[$0.member] }),
            let listed = try? await self.clients.client(of: member).memberList().members
        {
            // An operation may have added or removed a member in the meantime.
            let known = cluster.members + (await self.roster.cluster.members)
            let unknown = listed.filter { entry in !known.contains(where: entry.describes) }
            await self.roster.note(unknownMembers: unknown.map(UnknownMember.init))
        }
        return await self.roster.unknownMembers
    }

    /// The latest facts, with the hosts that the supervisor or the caller cannot reach.
    func observation(lostHosts: [String] = []) async -> ObservedCluster {
        let (cluster, processes) = await (self.roster.cluster, self.host.snapshots())
        var observation = ObservedCluster(
            of: cluster,
            processes: processes,
            answers: self.roster.observer.census.own,
            leader: self.roster.observer.leader.member,
            unknownMembers: await self.roster.unknownMembers
        )
        let unreachable =
            processes.filter { $0.hostProblem != nil }.map(\.member)
            + cluster.members.filter { lostHosts.contains($0.host) }.map(\.name)
        observation.change(unreachable) { $0.isHostReachable = false }
        return observation
    }

    /// Why the lab cannot ask a member that may well be serving; nil if it answers, or is known not to serve.
    func silence(of name: String) async -> String? {
        let observation = self.roster.observer.observation(of: name)
        let hasFault = await self.injector.activeRecords.contains { $0.fault.operation == nil }
        guard !self.isOwnedByRun, observation?.isReachable != true, !hasFault,
            let member = await self.roster.cluster[name],
            let process = try? await self.host.snapshot(of: name)
        else { return nil }
        guard process.hostProblem == nil else {
            return "\(name) and its host \(member.host) do not answer"
        }
        guard process.state == .running else { return nil }
        let problem = observation?.problem.map { " (\($0))" } ?? ""
        return
            "\(name) runs, but the lab gets no status from \(member.advertiseClientURL)\(problem)"
    }

    /// A sentence if the lab sees no leader, although the members that it cannot ask may have one.
    func cannotSee() async -> String? {
        let cluster = await self.roster.cluster
        let census = self.roster.observer.census
        guard cluster.protectsData, cluster.hasEtcdAPI, census.claimants.isEmpty else { return nil }
        var causes: [String] = []
        var hasLostHost = false
        for voter in cluster.voters {
            guard let cause = await self.silence(of: voter.name) else { continue }
            causes.append(cause)
            if await self.isOnLostHost(voter.name) { hasLostHost = true }
        }
        let followers = census.own.count { $0.isReachable && $0.leaderID != 0 }
        guard !causes.isEmpty, cluster.healthyObservation.isMajority(causes.count + followers)
        else {
            return nil
        }
        let advice =
            !hasLostHost
            ? "check the way to the members with tern doctor \(cluster.name)"
            : cluster.adviceForLostHosts(in: await self.observation())
        return
            "cannot see whether the cluster has a quorum: \(causes.joined(separator: "; ")); \(advice)"
    }
}

extension Member {
    /// Whether this is a member's entry.
    ///
    /// A new member has no name there, and is found by its peer URL.
    func describes(_ member: ResolvedMember) -> Bool {
        let urls = [member.advertisePeerURL, member.formerPeerURL].compactMap { $0?.description }
        return self.name == member.name || self.peerURLs.contains(where: urls.contains)
    }
}

extension UnknownMember {
    fileprivate init(_ entry: Member) {
        self.init(
            id: String(entry.id, radix: 16),
            name: entry.name,
            peerURLs: entry.peerURLs,
            isLearner: entry.isLearner
        )
    }
}
