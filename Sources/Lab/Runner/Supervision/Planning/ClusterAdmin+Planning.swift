import Chaos
import ClusterModel
import Clusters
import Faults
import Planning

/// The planner's part in cluster operations.
extension ClusterAdmin {
    /// The observation in which only those members serve that are not about to be hit by a fault.
    func observationWithFaults(lostHosts: [String] = []) async -> ObservedCluster {
        let serving = await self.procedures.servingMembers()
        _ = await self.unknownMembers()
        var observation = await self.observation(lostHosts: lostHosts)
        let cluster = await self.roster.cluster
        let voters = cluster.replicas.map(\.name)
        observation.needsOnlyMajority = cluster.hasEtcdAPI
        observation.change(cluster.members.map(\.name)) { member in
            member.role = voters.contains(member.name) ? .voter : .nonVoter
            if serving.contains(member.name) {
                if !member.service.serves { member.service = .follower }
            } else if member.service.answers {
                member.service = cluster.hasEtcdAPI ? .leaderless : .unknown
            }
        }
        return observation
    }

    /// Takes the remaining members of a rolling operation in the planner's order, each when the others serve.
    func roll(_ pending: PendingOperation) async throws -> [ProbeResult] {
        // The experiment wants the faults to meet the members in the recorded order.
        if self.overlapsFaults { return try await self.perform(pending, on: pending.members) }
        var results: [ProbeResult] = []
        var reconciler = Reconciler(
            in: self.isOwnedByRun ? nil : self.roster.directory,
            observe: self.observationDuringOperation
        ) { step in
            guard case .restart(let restart) = step else { return }
            let name = restart.member
            // After a crash, only the operation may start its first member.
            try await self.roster.update { cluster in
                let others = cluster.pendingOperation?.members.filter { $0 != name } ?? []
                cluster.pendingOperation?.members = [name] + others
            }
            results += try await self.perform(pending, on: [name])
        }
        reconciler.patience = self.limit
        do {
            try await reconciler.reach(
                .restart(pending.members, pending.fault.isForced ? .forced : .afterConsent)
            )
        } catch let refusal as PlanRefusal {
            throw ControlError("cannot stop the next member: \(await self.text(of: refusal))")
        }
        return results
    }

    private func observationDuringOperation() async throws -> ObservedCluster {
        guard await !self.roster.isEnded else { throw ControlError("the cluster was stopped") }
        var observation = await self.observationWithFaults()
        // A heal or a restart policy may bring a member back, which is worth a wait.
        observation.change(observation.members.filter { $0.process == .absent }.map(\.name)) {
            $0.process = .unknown
        }
        return observation
    }

    /// Throws `FaultNotReady` unless a quorum remains while these members are down.
    func requireQuorum(without members: [String]) async throws {
        guard let shortfall = await self.observationWithFaults().shortfall(without: members) else {
            return
        }
        throw FaultNotReady(await self.text(of: shortfall))
    }

    /// A clause with the cause of a refusal.
    func text(of refusal: PlanRefusal) async -> String {
        let (cluster, observation) = await (self.roster.cluster, self.observationWithFaults())
        switch refusal.reason {
        case .quorum(_, let shortfall): return await self.text(of: shortfall)
        case .needsConsent(let names):
            guard let shortfall = observation.shortfall(without: Array(names.prefix(1))) else {
                return "the cluster would lose its quorum"
            }
            return await self.text(of: shortfall)
        case .absentVoter(let name?):
            return await self.absence(of: name)
                + ", and by default a cluster accepts a member only while all voters are connected"
        case .absentVoter(nil):
            let voter = await self.unknownMembers().first { !$0.isLearner && $0.name.isEmpty }
            return voter?.text(in: cluster, observation) ?? "a voter has never started"
        case .loss, .unfitRelease, .secondCluster, .unrecordedQuorum, .lostHosts, .newerWrites,
            .newerLog:
            return cluster.text(of: refusal)
        }
    }

    private func text(of shortfall: QuorumShortfall) async -> String {
        let (cluster, observation) = await (self.roster.cluster, self.observation())
        if !cluster.hasEtcdAPI, let name = shortfall.absent.first {
            do { try await self.procedures.requireLeader() } catch { return "\(error)" }
            return await self.absence(of: name) + ", and the system may need it meanwhile"
        }
        let absent = shortfall.absent.joined(separator: ", ")
        let unknown = await self.unknownMembers().filter { !$0.isLearner }
        return
            "the cluster would lose its quorum, with \(shortfall.available) of \(shortfall.voters) voters available"
            + (absent.isEmpty ? "" : " (not \(absent))")
            + unknown.map { "; \($0.text(in: cluster, observation))" }.joined()
    }
}
