/// All steps towards some goals, if each step succeeds and nothing else happens.
package struct Plan: Sendable {
    package private(set) var steps: [PlannedStep] = []
    /// The refusal that follows the steps; nil if they reach all goals.
    package private(set) var refusal: PlanRefusal?
    private var cluster: ObservedCluster

    package init(towards goals: [ClusterGoal], from cluster: ObservedCluster) {
        self.cluster = cluster
        for goal in goals where self.refusal == nil { self.reach(goal) }
    }

    private mutating func reach(_ goal: ClusterGoal) {
        var performed: [PlannedStep] = []
        while true {
            switch Planner.next(towards: goal, in: self.cluster, after: performed).withoutWaiting {
            case .done, .wait: return
            case .refuse(let refusal): return self.refusal = refusal
            case .perform(let step):
                performed.append(step)
                self.expect(step)
            }
        }
    }

    private mutating func expect(_ step: PlannedStep) {
        switch step {
        case .start(let names, let awaitsService):
            // Starting a member that runs changes nothing.
            let stopped = names.filter { self.cluster[$0]?.hasProcess == false }
            if !stopped.isEmpty { self.steps.append(.start(stopped, awaitsService: awaitsService)) }
            return self.expectService(of: names)
        case .stop(let names):
            self.cluster.change(names) { ($0.process, $0.service) = (.absent, .down) }
        case .restart(let restart):
            self.cluster.change([restart.member]) { $0.settings = .current }
            self.expectService(of: [restart.member])
        // Each of these is the only step of its goal.
        case .changeMembers, .restore: break
        }
        self.steps.append(step)
    }

    /// A member that runs without serving beside a quorum is cut off, and no restart cures that.
    private mutating func expectService(of names: [String]) {
        let hadQuorum = self.cluster.voters.contains(where: \.service.serves)
        let started = names.filter { self.cluster[$0]?.service == .down }
        self.cluster.change(started) { ($0.process, $0.service) = (.running, .leaderless) }
        let waiting = self.cluster.members.filter { $0.service == .leaderless }.map(\.name)
        guard
            hadQuorum
                || self.cluster.isMajority(self.cluster.voters.count(where: \.service.answers))
        else { return }
        self.cluster.change(hadQuorum ? started : waiting) { $0.service = .follower }
    }
}
