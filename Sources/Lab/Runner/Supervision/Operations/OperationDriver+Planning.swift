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
        let plan = Plan(towards: [goal], from: observation)
        switch plan.refusal {
        case nil: break
        case let refusal? where fault.kind == .restore:
            let reason = await self.admin.roster.cluster.text(of: refusal, in: observation)
            throw ControlError("cannot restore: \(reason)")
        case .loss?:
            throw ControlError(await self.admin.roster.cluster.text(of: .loss, in: observation))
        case let refusal?:
            let reason = await self.admin.text(of: refusal)
            throw FaultNotReady("\(reason); \(await self.advice(for: fault))")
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

    private func advice(for fault: Fault) async -> String {
        let cluster = await self.admin.roster.cluster
        let force = "use --force to skip this check"
        guard self.admin.procedures.hasLearners else { return force }
        if fault.kind == .add, cluster.voters.count == 1 {
            return "add a --learner and promote it, or \(force)"
        }
        guard !self.admin.isOwnedByRun, await !self.admin.absentVoters().isEmpty else {
            return force
        }
        return
            "start the missing members with tern up \(cluster.name), heal their faults, or \(force)"
    }
}
