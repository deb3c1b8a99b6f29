import Basics
import Planning

/// Runs commands on a model, as the lab's loop does on a real cluster.
struct ModelOperator {
    typealias Violation = ModelCluster.Violation

    var cluster: ModelCluster
    /// The number of changes after which the lab is killed; a restart has two.
    var changesLeft = Int.max
    private(set) var steps: [PlannedStep] = []

    /// The records that this operator and a colleague remember.
    private var record: ModelCluster.Record
    private var colleague: ModelCluster.Record

    init(_ cluster: ModelCluster) {
        self.cluster = cluster
        (self.record, self.colleague) = (cluster.members[0].record, cluster.members[0].record)
    }

    /// Runs a sequence of commands and accidents for each seed, and describes the first that breaks a rule.
    static func firstViolation(inSequences seeds: ClosedRange<UInt64>) -> String? {
        for seed in seeds {
            var random = SeededRandom(seed: seed)
            var user = ModelOperator(ModelCluster(size: 1 + random.below(5)))
            do {
                for _ in 0..<random.below(16) {
                    if random.chance(0.5) {
                        user.cluster.suffer(by: &random)
                    } else {
                        try user.runAnyCommand(by: &random)
                    }
                }
                try user.recover()
            } catch {
                return "seed \(seed): \(error), in \(user.cluster)"
            }
        }
        return nil
    }

    private var observation: ObservedCluster { self.cluster.observation(of: self.record.names) }

    /// Nothing in the model passes by itself, so no wait helps.
    @discardableResult
    mutating func run(_ goal: ClusterGoal) throws(Violation) -> PlanRefusal? {
        self.steps = []
        while self.changesLeft > 0 {
            var seen = self.observation
            let first = Planner.next(towards: goal, in: seen, after: self.steps)
            if case .newerLog? = first.refusal?.reason { self.cluster.addLogs(to: &seen) }
            switch Planner.next(towards: goal, in: seen, after: self.steps).withoutWaiting {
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
            try self.perform(restart, towards: goal)
        case .changeMembers(let change):
            let isForced = goal == .changeMembers(change, isForced: true)
            let others = self.record.names.filter { $0 != change.member }
            // The lab never removes or replaces the only member of its record.
            guard !others.isEmpty, try self.cluster.perform(change, isForced: isForced) else {
                return self.changesLeft = 0
            }
            self.publish(change == .remove(change.member) ? others : others + [change.member])
        case .restore(let source, let dropped):
            let kept = self.record.names.filter { !dropped.contains($0) }
            let isForced = goal == .restore(source, isForced: true)
            try self.cluster.restore(from: source, keeping: kept, isForced: isForced)
            self.publish(kept)
        }
    }

    private mutating func perform(
        _ restart: PlannedStep.Restart,
        towards goal: ClusterGoal
    ) throws(Violation) {
        let (name, before) = (restart.member, self.observation[restart.member])
        try self.cluster.stop(name, mayEndQuorum: self.permitsOutage(goal))
        guard self.changesLeft > 0 else { return }
        self.changesLeft -= 1
        let isForced =
            switch goal {
            case .restart(_, .forced), .restartUnchecked: true
            default: false
            }
        try self.cluster.start(name, isForced: isForced)
        guard self.cluster[name]?.isRunning == false else { return }
        // The command ends with this failure.
        defer { self.changesLeft = 0 }
        if case .restartUnchecked = goal { return }
        if restart.revertsOnFailure {
            try self.revert(name)
        } else if before?.settings == .outdated, before?.service.serves == true {
            throw Violation(description: "\(name) stays down with its new settings")
        }
    }

    /// Starts a member with its former unit.
    private mutating func revert(_ name: String) throws(Violation) {
        var former = self
        (former.changesLeft, former.cluster.hasBadSettings) = (.max, false)
        former.cluster.change(name) { $0.hasUnfitRelease = false }
        try former.run(.restartUnchecked([name]))
        guard former.cluster[name]?.isRunning == true else {
            throw Violation(description: "\(name) stays down with its old settings")
        }
        self.cluster.change(name) { ($0.isRunning, $0.isOutdated) = (true, true) }
    }

    private mutating func publish(_ names: [String]) {
        let hosts = self.record.names + names
        self.record = ModelCluster.Record(number: self.record.number + 1, names: names)
        self.cluster.publish(self.record, to: hosts)
    }

    private func permitsOutage(_ goal: ClusterGoal) -> Bool {
        switch goal {
        case .stopAll, .stop(_, hasConsent: true), .restart(_, .forced), .restartUnchecked: true
        case .restart(_, .ifUnavoidable): self.record.names.count < 3
        default: false
        }
    }

    private mutating func runAnyCommand(by random: inout SeededRandom) throws(Violation) {
        if random.chance(0.3) { (self.record, self.colleague) = (self.colleague, self.record) }
        self.record = self.cluster.refreshed(self.record)
        let names = self.record.names.filter { _ in random.chance(0.6) }
        let name = self.record.names[random.below(self.record.names.count)]
        let changes: [MembershipChange] = [
            .add("n\(self.cluster.hosts.count + 1)", isLearner: false), .remove(name),
            .replace(name),
        ]
        let downtimes: [ClusterGoal.Downtime] = [.never, .afterConsent, .ifUnavoidable, .forced]
        let move = ClusterGoal.movingPeers(names, changesScheme: false, in: self.observation)
        let goals: [ClusterGoal] = [
            .restartUnchecked(names), move ?? .stopAll,
            .startAll(includingStopped: true), .startAll(includingStopped: false), .start(names),
            .stop(names, hasConsent: random.chance(0.2)), .stopAll,
            .restart(names, downtimes[random.below(4)]), .restart(names, .never),
            .changeMembers(changes[random.below(3)], isForced: false),
            .changeMembers(changes[random.below(3)], isForced: random.chance(0.2)),
            .restore(
                random.chance(0.5) ? .backup : .survivors([name]),
                isForced: random.chance(0.3)
            ),
        ]
        self.changesLeft = random.chance(0.3) ? 1 + random.below(4) : .max
        guard let refusal = try self.run(goals[random.below(goals.count)]) else { return }
        // A copy follows the advice, so that the sequence goes on with the obstacle.
        var copy = self
        try copy.followAtOnce(refusal)
        if random.chance(0.3) { self = copy }
    }

    /// Follows the remedy of a refusal in the state that prints it.
    private mutating func followAtOnce(_ refusal: PlanRefusal) throws(Violation) {
        let members = self.cluster.members
        // The advice for a silent host is only for a permanent loss.
        guard Set(members.map(\.name)) == Set(self.record.names),
            members.allSatisfy({ $0.isReachable || $0.answers || !$0.isRunning })
        else { return }
        self.changesLeft = .max
        switch refusal.reason {
        case .loss, .newerLog: return try self.follow(refusal.remedy)
        default: break
        }
        // Such a remedy ends one obstacle, and the next refusal has its own.
        guard let remedy = refusal.remedy else { return }
        try self.prepare(for: remedy)
        for goal in remedy.goals where try self.run(goal)?.reason == refusal.reason {
            throw Violation(description: "\(remedy) does not end \(refusal.reason)")
        }
    }

    /// Heals the network, corrects the file and the record, and then follows all advice until `tern up` succeeds.
    private mutating func recover() throws(Violation) {
        self.cluster.hasBadSettings = false
        self.record.names = self.cluster.members.map(\.name)
        for member in self.cluster.members {
            self.cluster.change(member.name) { ($0.isHidden, $0.isIsolated) = (false, false) }
        }
        for _ in 0..<20 {
            self.changesLeft = .max
            let refusal = try self.run(.startAll(includingStopped: true))
            let seen = self.observation
            if case .unfitRelease(let name)? = refusal?.reason {
                self.cluster.change(name) { $0.hasUnfitRelease = false }
            } else if !self.cluster.strangers.isEmpty, self.cluster.removeStrangers() {
                continue
            } else if let refusal {
                try self.follow(refusal.remedy)
            } else if !seen.canRemoveUnrecordedVoters {
                try self.follow(.withoutQuorum(in: seen))
            } else if self.cluster.hasQuorum, self.cluster.members.allSatisfy(\.isRunning) {
                return
            }
        }
        throw Violation(description: "no advice leads to a healthy cluster")
    }

    private mutating func prepare(for remedy: Remedy) throws(Violation) {
        switch remedy.preparation {
        case nil: break
        case .stopUnrecordedVoters: self.cluster.stopStrangers()
        case .removeUnrecordedVoters:
            if !self.cluster.removeStrangers() { throw Violation(description: "\(remedy) fails") }
        }
    }

    private func checkLosesLeast(_ goal: ClusterGoal) throws(Violation) {
        let hasCopy = self.cluster.members.contains { $0.hasData && $0.isReachable }
        switch goal {
        case .changeMembers(.remove(let name), _) where self.cluster[name]?.answers == true:
            throw Violation(description: "\(goal) removes a member that answers")
        case .restore(.survivors, _) where self.cluster.hasQuorum,
            .restore(.backup, _) where hasCopy:
            throw Violation(description: "\(goal) loses more than it must")
        case .restore(.survivors(let names), _)
        where self.cluster.newerCopy(than: names, among: self.record.names) != nil:
            throw Violation(description: "\(goal) leaves out the newest copy")
        default: break
        }
    }

    /// Throws if the planner or the store refuses it, or if it loses more than it must.
    private mutating func follow(_ remedy: Remedy) throws(Violation) {
        try self.prepare(for: remedy)
        for goal in remedy.goals { try self.checkLosesLeast(goal) }
        for goal in remedy.goals {
            // The refusal then names the member, which a start or a repair of the network brings back.
            let hasAbsentMember = self.cluster.members.contains {
                $0.hasData && $0.isPoweredOn && !($0.votes && $0.answers)
            }
            switch try self.run(goal)?.reason {
            // That refusal says to put the program back.
            case .unfitRelease?: return
            // That refusal names the next step.
            case .loss? where goal == .startAll(includingStopped: true): return
            case .quorum? where hasAbsentMember, .absentVoter? where hasAbsentMember: return
            case let refusal?:
                throw Violation(description: "\(remedy) is refused with \(refusal)")
            case nil where self.changesLeft == 0: throw Violation(description: "\(remedy) fails")
            case nil: break
            }
        }
    }

    /// Without a remedy, the advice is to repair ssh.
    private mutating func follow(_ remedy: Remedy?) throws(Violation) {
        if let remedy { return try self.follow(remedy) }
        let hasControl = self.cluster.members.allSatisfy { $0.isReachable || !$0.answers }
        if hasControl, self.cluster.members.contains(where: \.isReachable) {
            throw Violation(description: "there is no remedy, although a host can be reached")
        }
        for member in self.cluster.members {
            self.cluster.change(member.name) { ($0.hasSSH, $0.isPoweredOn) = (true, true) }
        }
    }
}
