import Basics
import Experiments
import ClusterModel
import Faults
import Verdicts
import Workloads

/// Runs in which faults and operations overlap.
extension SwarmDrawing {
    /// Beside another fault, these may lose data by design, or outlast the load.
    private static let needHealthyCluster: Set<FaultTrait> = [
        .damagesFiles, .forgetsEntries, .fillsQuota,
    ]

    private static let defragmentationCopy = "db.tmp*"

    /// The faults of the focus, and a few others.
    mutating func overlappingKinds(among possible: [FaultKind]) -> [FaultKind] {
        let others = possible.filter { $0.traits.isDisjoint(with: Self.needHealthyCluster) }
        var kinds = self.one(of: self.focus.faults).filter(possible.contains)
        let chance = self.focus.group == nil ? 0.7 : 0.25
        while kinds.isEmpty || kinds.count < 4 && self.random.chance(chance) {
            kinds.append(self.one(of: others))
        }
        return kinds
    }

    mutating func overlappingSteps(
        of kinds: [FaultKind],
        for experiment: Experiment,
        on cluster: ResolvedCluster
    ) -> [ScheduledFault] {
        if cluster.members.count >= 3, self.focus.group == .snapshot, self.random.chance(0.7) {
            // It needs the other members, so it replaces the drawn faults.
            return self.step("isolate @any --until snapshot", at: 1_500, for: nil)
                + self.conditionalSteps(among: [
                    .activity(.sendingSnapshot), .activity(.receivingSnapshot),
                ])
        }
        var steps = self.nemesis(of: kinds, for: experiment, on: cluster).schedule(
            members: cluster.members.map(\.name),
            length: Self.duration,
            seed: self.random.next()
        ).steps
        // A backend with a long batch interval may never sync.
        let defragments = kinds.contains { $0.traits.contains(.defragments) }
        let file = self.one(of: [
            nil, defragments ? Self.defragmentationCopy : "*.wal",
            experiment.flags.contains { $0.name == "backend-batch-interval" }
                || !cluster.storeKind.has(.goBackend) ? nil : "db",
        ])
        for index in steps.indices {
            steps[index].isOptional = true
            // The first second gives the checks their evidence.
            steps[index].at += 1_000 * Self.millisecond
            if let file { steps[index].fault = steps[index].fault.limited(to: file) }
        }
        guard !steps.isEmpty else { return [] }
        // Only a defragmentation writes its copy.
        for step in steps
        where file == Self.defragmentationCopy && step.fault.disk != nil && !step.fault.keepsDown {
            let time = step.at / Self.millisecond + 100
            steps += step.fault.targets.filter {
                // An added member may be a learner, which refuses a defragmentation.
                if case .member(let name) = $0 { cluster[name] != nil } else { true }
            }.flatMap { self.step("defrag \($0)", at: time, for: nil) }
        }
        let request = FaultCondition.after(action: self.one(of: experiment.workload.requestActions))
        return steps
            + self.conditionalSteps(among: [request] + self.focus.activities.map { .activity($0) })
    }

    private mutating func nemesis(
        of kinds: [FaultKind],
        for experiment: Experiment,
        on cluster: ResolvedCluster
    ) -> Nemesis {
        let choices = kinds.map { self.choice(of: $0, on: cluster) }
        // A single member serves nobody until it has elected itself again.
        let interval = self.time(cluster.members.count == 1 ? 2_400 : 1_200)
        var nemesis = Nemesis(
            choices: choices,
            interval: interval / 2...interval,
            overlap: self.one(of: [1, 2]),
            quiet: 2_000 * Self.millisecond
        )
        (nemesis.releases, nemesis.affinity) = (self.stores.releases, self.one(of: [0, 0.6]))
        if kinds.contains(where: { $0.traits.contains(.actsOnlyAtPoint) })
            || self.random.chance(0.6)
        {
            let groups = self.groups(of: experiment, on: cluster)
            nemesis.crashPoints =
                groups.first { $0 == self.focus.group }.map { [.group($0)] }
                ?? (0..<2).map { _ in .group(self.one(of: groups)) }
        }
        return nemesis
    }

    /// A weight and a duration for a kind.
    mutating func choice(of kind: FaultKind, on cluster: ResolvedCluster) -> Nemesis.Choice {
        // Short crashes leave time for many. A stall must outlast timeouts, and a delay must meet its point.
        let keepsDown = kind.sample?.keepsDown == true
        let isDiskTrouble = kind.sample?.disk != nil && !keepsDown
        let longest: Int64 =
            if kind.traits.contains(.actsOnlyAtPoint) || isDiskTrouble {
                self.time(2_000, cluster.members.count == 1 ? 2_000 : 6_000)
            } else if cluster.members.count == 1 {
                self.time(200)
            } else if keepsDown {
                self.time(200, 200, 2_000)
            } else {
                self.time(400, 3_000, 6_000)
            }
        return Nemesis.Choice(kind, weight: self.one(of: [1, 3]), duration: longest / 2...longest)
    }

    /// In some runs, one fault on one of the conditions, three times.
    private mutating func conditionalSteps(among conditions: [FaultCondition]) -> [ScheduledFault] {
        guard self.random.chance(0.4) else { return [] }
        let condition = self.one(of: conditions)
        let fault = self.one(of: [
            "kill @trigger", "kill @trigger", "pause @trigger", "defrag @trigger", "compact",
        ])
        let duration = self.time(200, 200, 1_500)
        return [2_000, 5_000, 8_000].flatMap {
            self.step(fault, at: $0, for: duration, when: condition)
        }
    }

    /// The groups of crash points that this experiment reaches.
    private func groups(of experiment: Experiment, on cluster: ResolvedCluster) -> [CrashPointGroup]
    {
        var groups: [CrashPointGroup] = [.wal, .apply, .defrag]
        guard cluster.storeKind.has(.goBackend) else { return groups }
        if !experiment.flags.contains(where: { $0.values == ["60s"] }) { groups.append(.backend) }
        if experiment.flags.contains(where: { $0.name == "snapshot-count" && $0.values != ["300"] })
        {
            groups.append(.snapshot)
        }
        return groups + [.compaction, .read] + (experiment.expectations.watch ? [.watch] : [])
            + (experiment.expectations.lease ? [.lease] : [])
    }

    func step(
        _ text: String,
        at milliseconds: Int64,
        for duration: Int64?,
        when condition: FaultCondition? = nil
    ) -> [ScheduledFault] {
        guard let fault = try? Fault(parsing: text) else {
            preconditionFailure("\(text) is not a fault")
        }
        var step = ScheduledFault(
            at: milliseconds * Self.millisecond,
            fault: fault,
            duration: fault.runsToCompletion ? nil : duration,
            isOptional: true
        )
        step.condition = condition
        return [step]
    }
}
