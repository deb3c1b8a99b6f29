import Chaos
import ClusterModel
import Clusters
import EtcdAPI
import EtcdClient
import Faults
import LabPlatform
import Launchers
import Planning
import Platform

extension MemberSnapshot {
    /// A member can serve while ssh does not reach its host.
    fileprivate var isKnownToBeDown: Bool { !self.state.hasProcess && self.hostProblem == nil }
}

extension Supervisor {
    /// Gives the observer a moment to hear from the members that already run.
    func awaitFirstObservation() async {
        await pollUntil(within: .seconds(3)) {
            let status = await self.status()
            // On a busy machine, the first request to a healthy member can time out.
            let isSeen = status.members.allSatisfy { member in
                guard let observation = member.observation else {
                    return !member.process.state.hasProcess
                }
                return observation.isReachable || member.process.state != .running
            }
            let claims = status.members.contains { $0.observation?.claimsToLead == true }
            return isSeen && (!claims || !status.leader.isEmpty)
        }
    }

    /// The observer's answers without those of members whose process has ended since.
    ///
    /// The observer asks now and then; the launcher knows at once who has no process.
    private func census(of snapshots: [MemberSnapshot]) -> ClusterCensus {
        let down = Set(snapshots.filter(\.isKnownToBeDown).map(\.member))
        let observations = self.observer.observations.map { observation in
            var observation = observation
            if down.contains(observation.member) { observation.isReachable = false }
            return observation
        }
        return ClusterCensus(observations, previous: self.observer.census.clusterID)
    }

    /// The leader, empty when there is none, and the term as the members' answers have it.
    private func leadership(
        _ census: ClusterCensus,
        _ snapshots: [MemberSnapshot]
    ) -> (leader: String, term: UInt64) {
        if census.claimants.count > 1, let leader = census.confirmedLeader() {
            return (leader.member, leader.term)
        }
        let seen = self.observer.leader
        let process = snapshots.first { $0.member == seen.member }
        let isFollowed = census.own.contains { $0.isReachable && $0.leaderID != 0 }
        // Only answers can show that a member on a lost host still leads.
        let isUnconfirmed = process?.hostProblem != nil && !isFollowed
        let isGone = isUnconfirmed || process?.isKnownToBeDown ?? false
        if !isGone, !seen.member.isEmpty { return (seen.member, seen.term) }
        // Restored members that have no leader yet are below the observer's term.
        let term = census.own.filter(\.isReachable).map(\.term).max() ?? seen.term
        return ("", term)
    }

    /// A sentence for a member that is stuck starting because it and its peers reject each other.
    ///
    /// A member that is restored alone with its peers' addresses never answers, so only its log tells.
    private static func rejection(of member: MemberStatus) -> String? {
        let startTimeMax: Int64 = 2_000_000_000
        guard member.process.state == .starting, member.observation?.isReachable != true,
            let start = member.process.startedAt, MonotonicClock.now() - start > startTimeMax,
            ExitReason.reportsClusterMismatch(logAt: member.logPath)
        else { return nil }
        return
            "\(member.process.member) and its peers are in different clusters: it does not respond,"
            + " and \(member.logPath) reports a cluster ID mismatch"
    }

    /// The members that a client has removed.
    ///
    /// The leader is asked only if a member is silent and no fault or operation explains that.
    private func removedMembers() async -> [String] {
        let cluster = await self.roster.cluster
        let answering = self.census(of: await self.host.snapshots()).own.filter(\.isReachable).map(
            \.member
        )
        let silent = cluster.members.filter { !answering.contains($0.name) }
        guard !silent.isEmpty, cluster.pendingOperation == nil,
            await self.faults.activeRecords.isEmpty,
            let leader = cluster[self.observer.leader.member], answering.contains(leader.name)
        else { return [] }
        return await self.admin.procedures.unlistedMembers(among: silent, asking: leader)
    }

    private func members(
        _ snapshots: [MemberSnapshot],
        of cluster: ResolvedCluster,
        _ census: ClusterCensus,
        leader: String,
        removed: [String]
    ) async -> [MemberStatus] {
        // A member reads its two indices one after the other: the second may be past the first.
        let furthest =
            census.own.filter(\.isReachable).map { max($0.raftIndex, $0.appliedIndex) }.max() ?? 0
        var members: [MemberStatus] = []
        for snapshot in snapshots {
            guard let member = cluster[snapshot.member] else { continue }
            let own = census.own.first { $0.member == snapshot.member }
            let foreign = census.foreign.first { $0.member == snapshot.member }
            members.append(
                MemberStatus(
                    process: snapshot,
                    clientURL: member.service == nil ? "\(member.advertiseClientURL)" : member.host,
                    listenClientURL: "\(member.listenClientURL)",
                    observation: snapshot.isKnownToBeDown ? nil : own ?? foreign,
                    isLeader: leader == snapshot.member,
                    isForeign: foreign?.isReachable == true,
                    lag: own.flatMap {
                        $0.isReachable && cluster.hasEtcdAPI && cluster.hasQuorums
                            ? furthest - $0.appliedIndex : nil
                    },
                    logPath: (try? await self.host.logPath(of: snapshot.member)) ?? "",
                    store: cluster.store(of: member),
                    isLearner: member.isLearner ?? false,
                    isRemoved: removed.contains(member.name) ? true : nil,
                    zone: member.zone,
                    peerURL: "\(member.advertisePeerURL)",
                    dataDirectory: member.dataDirectory
                )
            )
        }
        return members
    }

    func status() async -> ClusterStatus {
        let removed = await self.removedMembers()
        let unknown = await self.admin.unknownMembers()
        let observation = await self.admin.observation()
        let cannotSee = await self.admin.cannotSee()
        let snapshots = await self.host.snapshots()
        let cluster = await self.roster.running
        let store = cluster.stores.count == 1 ? cluster.stores[0] : nil
        let census = self.census(of: snapshots)
        var (leader, term) = self.leadership(census, snapshots)
        if cannotSee != nil, !census.own.contains(where: \.isReachable) { leader = "" }
        let members = await self.members(
            snapshots,
            of: cluster,
            census,
            leader: leader,
            removed: removed
        )
        let services = await self.roster.launchers.services.snapshots()
        let seen = self.observer.leader
        let declaresQuorum = cluster.system?.hasMajorityQuorum ?? false
        var conflicts = census.conflicts + unknown.map { $0.text(in: cluster, observation) }
        conflicts += members.compactMap { $0.removalText ?? Self.rejection(of: $0) }
        conflicts += snapshots.compactMap { member in
            member.hostProblem.map { "\(member.member): \($0)" }
        }
        return ClusterStatus(
            name: cluster.name,
            directory: self.directory.path,
            storeKind: store?.kind ?? cluster.storeKind,
            version: store?.version ?? cluster.version,
            links: cluster.links,
            security: cluster.security,
            supervisor: ProcessIdentity.current,
            guardian: self.guardian.process.identity,
            isOwnedByRun: self.isOwnedByRun,
            time: MonotonicClock.now(),
            conflicts: conflicts,
            clusterID: census.clusterID,
            leader: leader,
            term: term,
            revision: census.own.map(\.revision).max() ?? 0,
            members: members,
            activeFaults: await self.faults.activeRecords,
            unsupportedDirectives: await self.host.unsupportedDirectives,
            services: services.isEmpty ? nil : services,
            lacksLeader: cluster.lacks.contains(.leader) ? true : nil,
            system: cluster.system?.name,
            systemHasTerms: cluster.system?.hasTerms,
            systemTerm: (seen.member, seen.term) == (leader, term) ? seen.systemTerm : nil,
            systemVoters: declaresQuorum ? cluster.replicas.map(\.name) : nil,
            hasHostNames: cluster.needsHostNames ? HostNames.areAvailable : nil,
            conditions: cluster.conditionsText,
            progress: await self.roster.progress,
            backupWarning: await self.roster.backupTimer.warning(for: cluster),
            unknownMembers: unknown.isEmpty ? nil : unknown,
            cannotSee: cannotSee
        )
    }
}
