/// Decides the next step towards a goal.
package struct Planner: Sendable {
    private let goal: ClusterGoal
    private let cluster: ObservedCluster
    private let performed: [PlannedStep]

    /// `performed` are the steps that this command has taken, none of which is planned twice.
    package static func next(
        towards goal: ClusterGoal,
        in cluster: ObservedCluster,
        after performed: [PlannedStep]
    ) -> Decision {
        let planner = Planner(goal: goal, cluster: cluster, performed: performed)
        return switch goal {
        case .startAll(let includingStopped): planner.startAll(includingStopped: includingStopped)
        case .start(let names): planner.start(names)
        case .stop(let names, let hasConsent): planner.stop(names, hasConsent: hasConsent)
        case .stopAll: planner.stopAll()
        case .restart(let names, let downtime): planner.restart(names, downtime)
        case .restartUnchecked(let names): planner.restartUnchecked(names)
        case .changeMembers(let change, let isForced): planner.change(change, isForced: isForced)
        case .restore(let source, let isForced): planner.restore(from: source, isForced: isForced)
        }
    }

    private func hasRestarted(_ name: String) -> Bool {
        self.performed.contains { step in
            if case .restart(let restart) = step { restart.member == name } else { false }
        }
    }

    private var hasStarted: Bool {
        self.performed.contains { if case .start = $0 { true } else { false } }
    }

    /// Does all that is possible before it refuses for the members that cannot start.
    private func startAll(includingStopped: Bool) -> Decision {
        let members = self.cluster.members
        let unusable = members.filter { member in
            !member.isHostReachable || member.lacksData
                || !member.hasProcess
                    && (member.hasUnfitRelease || member.wasStopped && !includingStopped)
        }.map(\.name)
        // A member that runs with old settings may listen elsewhere, so the lab does not wait for it.
        let wanted = members.filter {
            !unusable.contains($0.name) && ($0.settings == .current || $0.process != .running)
        }
        if !self.hasStarted, !wanted.isEmpty {
            let canServe = unusable.isEmpty || self.cluster.hasRoom(toLose: unusable)
            // Old settings may be what keeps a member from becoming ready.
            let stuck = wanted.first {
                $0.process == .starting && $0.settings == .outdated && !$0.service.serves
                    && !self.hasRestarted($0.name)
            }
            if let stuck, canServe {
                return .perform(.restart(.init(member: stuck.name, awaitsService: false)))
            }
            return .perform(.start(wanted.map(\.name), awaitsService: canServe))
        }
        // This comes before a loss, whose remedy may need the member for the quorum.
        let unfit = members.first {
            !$0.hasProcess && $0.hasUnfitRelease && (includingStopped || !$0.wasStopped)
        }
        if let unfit {
            return self.refuse(.unfitRelease(member: unfit.name))
        }
        return members.contains { !$0.isHostReachable || $0.lacksData } ? self.refuse(.loss) : .done
    }

    private func start(_ names: [String]) -> Decision {
        guard !self.hasStarted else { return .done }
        let obstacles = names.compactMap { self.cluster[$0]?.obstacleToStarting(isForced: false) }
        return obstacles.first.map(self.refuse) ?? .perform(.start(names, awaitsService: true))
    }

    private func stop(_ names: [String], hasConsent: Bool) -> Decision {
        guard self.performed.isEmpty else { return .done }
        guard hasConsent || !self.cluster.risksQuorum(stopping: names) else {
            return self.objection(.needsConsent(names), toStopping: names)
        }
        return .perform(.stop(names))
    }

    private func stopAll() -> Decision {
        let running = self.cluster.members.filter {
            $0.hasProcess && $0.role != .dependency && !self.performed.contains(.stop([$0.name]))
        }
        let next = self.cluster.stoppingOrder(of: running.map(\.name)).first
        return next.map { .perform(.stop([$0])) } ?? .done
    }

    private func restart(_ names: [String], _ downtime: ClusterGoal.Downtime) -> Decision {
        let remaining = self.cluster.stoppingOrder(of: names).filter { name in
            !self.hasRestarted(name) && (downtime != .never || self.cluster.hasRoom(toLose: [name]))
        }
        guard let name = remaining.first else { return .done }
        if let obstacle = self.cluster[name]?.obstacleToStarting(isForced: downtime == .forced) {
            return self.refuse(obstacle)
        }
        let needed = remaining.filter {
            self.cluster[$0]?.service != .down && !self.cluster.hasRoom(toLose: [$0])
        }
        if downtime == .afterConsent, !needed.isEmpty { return self.refuse(.needsConsent(needed)) }
        let others = self.cluster.servingVoters(besides: [name])
        var step = PlannedStep.Restart(member: name)
        step.awaitsService = remaining.count == 1 || self.cluster.isMajority(others.count + 1)
        let service = self.cluster[name]?.service
        step.revertsOnFailure = service?.serves == true && self.cluster[name]?.settings == .outdated
        guard downtime != .forced, service != .down, !needed.contains(name) else {
            return .perform(.restart(step))
        }
        guard let shortfall = self.cluster.shortfall(without: [name]) else {
            step.quorum = others
            return .perform(.restart(step))
        }
        guard self.cluster.risksQuorum(stopping: [name]) else { return .perform(.restart(step)) }
        // Unless an election is under way, a restart may be what gives it a leader.
        if service == .leaderless { return .wait(otherwise: .perform(.restart(step))) }
        return self.objection(.quorum(member: name, shortfall), toStopping: [name])
    }

    private func restartUnchecked(_ names: [String]) -> Decision {
        guard let name = names.first(where: { !self.hasRestarted($0) }) else { return .done }
        let obstacle = self.cluster[name]?.obstacleToStarting(isForced: true)
        return obstacle.map(self.refuse) ?? .perform(.restart(.init(member: name)))
    }

    private func change(_ change: MembershipChange, isForced: Bool) -> Decision {
        guard self.performed.isEmpty else { return .done }
        let obstacle = isForced ? nil : self.cluster.obstacle(to: change)
        return obstacle.map(self.refuse) ?? .perform(.changeMembers(change))
    }

    private func restore(from source: RestoreSource, isForced: Bool) -> Decision {
        guard self.performed.isEmpty else { return .done }
        let lost = self.cluster.members.filter(\.isLost).map(\.name)
        let obstacle = self.cluster.obstacleToRestoring(from: source, isForced: isForced)
        return obstacle.map(self.refuse) ?? .perform(.restore(source, dropping: lost))
    }

    private func refuse(_ reason: PlanRefusal.Reason) -> Decision {
        let remedy = Remedy.forRefusal(of: self.goal, reason, in: self.cluster)
        return .refuse(PlanRefusal(reason: reason, remedy: remedy))
    }

    private func objection(_ reason: PlanRefusal.Reason, toStopping names: [String]) -> Decision {
        self.cluster.mayRegainQuorum(without: names)
            ? .wait(otherwise: self.refuse(reason)) : self.refuse(reason)
    }
}
