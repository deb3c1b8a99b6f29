import Chaos
import ClusterModel
import Clusters
import Faults
import Planning

extension OperationDriver {
    /// Whether the user or the experiment has agreed that the operation may cost the quorum.
    var acceptsRisk: Bool { self.isForced || self.admin.overlapsFaults }

    /// Returns the steps of the whole operation, and throws if the planner would refuse any of them.
    func askPlanner(about fault: Fault, on members: [String]) async throws -> [PlannedStep] {
        guard let goal = await self.goal(on: members) else { return [] }
        var observation = await self.admin.observationWithFaults(lostHosts: self.hosts.lost)
        observation.change(self.emptyMembers) { $0.lacksData = true }
        let cluster = await self.admin.roster.cluster
        let logs = try await SnapshotFromFiles(of: cluster, in: self.admin.roster.directory)
            .logs(neededFor: goal, in: observation)
        logs.add(to: &observation)
        let plan = Plan(towards: [goal], from: observation)
        if let refusal = plan.refusal {
            guard fault.kind != .restore else {
                throw ControlError("cannot restore: \(cluster.text(of: refusal))")
            }
            switch refusal.reason {
            case .loss, .newerLog, .unrecordedQuorum: throw ControlError(cluster.text(of: refusal))
            default:
                let reason = await self.admin.text(of: refusal)
                let advice = self.advice(for: fault, remedy: refusal.harmlessRemedy, in: cluster)
                throw FaultNotReady("\(reason); \(advice)")
            }
        }
        if case .restart = goal { return plan.steps }
        self.plannedStep = plan.steps.first.map {
            LoggedStep($0, towards: goal, in: observation, after: [])
        }
        return plan.steps
    }

    /// Nil for maintenance and for damage to a disk, which change neither the members nor their releases.
    private func goal(on members: [String]) async -> ClusterGoal? {
        guard let name = members.first else { return nil }
        switch self.operation {
        case .add(_, let isLearner):
            return .changeMembers(.add(name, isLearner: isLearner), isForced: self.acceptsRisk)
        case .promote: return .changeMembers(.promote(name), isForced: self.acceptsRisk)
        case .remove: return .changeMembers(.remove(name), isForced: self.acceptsRisk)
        case .replace: return .changeMembers(.replace(name), isForced: self.acceptsRisk)
        case .upgrade, .downgrade, .rollingRestart:
            return .restart(members, self.acceptsRisk ? .forced : .afterConsent)
        case .restore: return .restore(.backup, isForced: self.isForced)
        case .forceNewCluster:
            // A lab cluster may rehearse it with a member of the quorum.
            let serves = await self.admin.healthyMembers().contains(name)
            let mayOutvote = await self.admin.observation().mayHaveUnrecordedQuorum
            return .restore(
                .survivors([name]),
                isForced: self.acceptsRisk || self.admin.isOwnedByRun || serves && !mayOutvote
            )
        case .moveLeader, .compact, .defrag, .backup, .corrupt, .rotateCertificates, .oldDisk,
            .updateMember, .emptyDisk, .named:
            return nil
        }
    }

    private func advice(for fault: Fault, remedy: Remedy?, in cluster: ResolvedCluster) -> String {
        let force = "use --force to skip this check"
        guard self.admin.procedures.hasLearners else { return force }
        if fault.kind == .add, cluster.voters.count == 1 {
            return "add a --learner and promote it, or \(force)"
        }
        guard !self.admin.isOwnedByRun, let remedy else { return force }
        return "\(cluster.advice(for: remedy)), heal their faults, or \(force)"
    }
}
