import Basics
import Planning

/// Runs commands on a model, as the lab's loop does on a real cluster.
struct ModelOperator {
    typealias Violation = ModelCluster.Violation

    var cluster: ModelCluster
    /// The number of changes after which the lab is killed; a restart has two.
    var changesLeft = Int.max
    private(set) var steps: [PlannedStep] = []

    init(_ cluster: ModelCluster) { self.cluster = cluster }

    /// Nothing in the model passes by itself, so no wait helps.
    @discardableResult
    mutating func run(_ goal: ClusterGoal) throws(Violation) -> PlanRefusal? {
        self.steps = []
        while self.changesLeft > 0 {
            var decision = Planner.next(
                towards: goal,
                in: self.cluster.observation,
                after: self.steps
            )
            if case .wait(let last) = decision { decision = last }
            switch decision {
            case .done: return nil
            case .wait: throw Violation(description: "a wait has no end")
            case .refuse(let refusal): return refusal
            case .perform(let step):
                guard !self.steps.contains(step) else {
                    throw Violation(description: "\(step) is repeated")
                }
                self.steps.append(step)
                try self.perform(step, towards: goal)
            }
        }
        return nil
    }

    private mutating func perform(_ step: PlannedStep, towards goal: ClusterGoal) throws(Violation)
    {
        self.changesLeft -= 1
        switch step {
        case .start(let names, _):
            for name in names {
                if goal == .startAll(includingStopped: false),
                    self.cluster[name]?.wasStopped == true
                {
                    throw Violation(
                        description: "\(name) was started although an operator had stopped it"
                    )
                }
                try self.cluster.start(name, isForced: false)
            }
        case .stop(let names):
            for name in names {
                try self.cluster.stop(name, mayEndQuorum: self.permitsOutage(goal))
                self.cluster.change(name) { $0.wasStopped = goal != .stopAll && !$0.isRunning }
            }
        case .restart(let restart):
            try self.cluster.stop(restart.member, mayEndQuorum: self.permitsOutage(goal))
            guard self.changesLeft > 0 else { return }
            self.changesLeft -= 1
            let isForced = if case .restart(_, .forced) = goal { true } else { false }
            try self.cluster.start(restart.member, isForced: isForced)
        }
    }

    private func permitsOutage(_ goal: ClusterGoal) -> Bool {
        switch goal {
        case .stopAll, .stop(_, hasConsent: true), .restart(_, .forced): true
        case .restart(_, .ifUnavoidable): self.cluster.members.count < 3
        default: false
        }
    }

    mutating func runAnyCommand(by random: inout SeededRandom) throws(Violation) {
        let names = self.cluster.members.map(\.name).filter { _ in random.chance(0.6) }
        let downtimes: [ClusterGoal.Downtime] = [.never, .afterConsent, .ifUnavoidable, .forced]
        let goals: [ClusterGoal] = [
            .startAll(includingStopped: true), .startAll(includingStopped: false), .start(names),
            .stop(names, hasConsent: random.chance(0.2)), .stopAll,
            .restart(names, downtimes[random.below(4)]), .restart(names, .never),
        ]
        self.changesLeft = random.chance(0.3) ? 1 + random.below(4) : .max
        try self.run(goals[random.below(goals.count)])
    }

    /// Heals the network, and then follows all advice until `tern up` succeeds.
    mutating func recover() throws(Violation) {
        self.changesLeft = .max
        for member in self.cluster.members {
            self.cluster.change(member.name) { ($0.isHidden, $0.isIsolated) = (false, false) }
        }
        for _ in 0..<20 {
            let refusal = try self.run(.startAll(includingStopped: true))
            let seen = self.cluster.observation
            if case .unfitRelease(let name) = refusal {
                self.cluster.change(name) { $0.hasUnfitRelease = false }
            } else if self.cluster.strangers > 0, self.cluster.hasQuorum {
                self.cluster.strangers = 0
            } else if refusal == .loss {
                try self.follow(.forLoss(in: seen))
            } else if !seen.canRemoveUnrecordedVoters {
                try self.follow(.withoutQuorum(in: seen))
            } else if self.cluster.hasQuorum, self.cluster.members.allSatisfy(\.isRunning) {
                return
            }
        }
        throw Violation(description: "no advice leads to a healthy cluster")
    }

    /// Without a remedy, the advice is to repair ssh.
    private mutating func follow(_ remedy: Remedy?) throws(Violation) {
        if let remedy { return try self.cluster.follow(remedy) }
        let hasControl = self.cluster.members.allSatisfy { $0.isReachable || !$0.answers }
        if hasControl, self.cluster.members.contains(where: \.isReachable) {
            throw Violation(description: "there is no remedy, although a host can be reached")
        }
        for member in self.cluster.members {
            self.cluster.change(member.name) { ($0.hasSSH, $0.isPoweredOn) = (true, true) }
        }
    }
}
