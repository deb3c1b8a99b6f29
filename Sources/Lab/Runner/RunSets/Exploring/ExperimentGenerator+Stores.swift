import Basics
import ClusterModel
import Experiments
import Faults
import Verdicts
import Workloads

/// The nemeses for a search of etcd or `ternd`, whose flags, files and crash points the lab knows.
extension ExperimentGenerator {
    /// Beside another fault, these may lose data by design, or outlast the load.
    private static let needHealthyCluster: Set<FaultTrait> = [
        .damagesFiles, .forgetsEntries, .fillsQuota,
    ]

    /// The usual time of a failover with the drawn flags, in nanoseconds.
    private var storeFailover: Int64 { self.electionTimeout + Self.failoverMin }

    /// A few operations, and sometimes a fault or two.
    mutating func sequenceKinds(among possible: [FaultKind]) -> [FaultKind] {
        // A crash point needs other work beside it.
        let candidates = possible.filter { !$0.traits.contains(.actsOnlyAtPoint) }
        let operations = candidates.filter { $0.sample?.operation != nil }
        let faults = candidates.filter { !operations.contains($0) }
        var kinds = (0..<self.one(of: [2, 3, 4])).map { _ in self.one(of: operations) }
        for _ in 0..<self.one(of: [0, 1, 2]) { kinds.append(self.one(of: faults)) }
        return kinds
    }

    /// The faults of the focus, and a few others.
    mutating func denseKinds(among possible: [FaultKind]) -> [FaultKind] {
        let others = possible.filter { $0.traits.isDisjoint(with: Self.needHealthyCluster) }
        var kinds = self.one(of: self.focus.faults).filter(possible.contains)
        let chance = self.focus.group == nil ? 0.7 : 0.25
        while kinds.isEmpty || kinds.count < 4 && self.random.chance(chance) {
            kinds.append(self.one(of: others))
        }
        return kinds
    }

    /// Each step waits for the recovery from the one before it, as an operator would.
    mutating func sequentialNemesis(of kinds: [FaultKind], on cluster: ResolvedCluster) -> Nemesis {
        var nemesis = Nemesis(choices: kinds.map { self.choice(of: $0, on: cluster) })
        (nemesis.start, nemesis.gap) = (Self.second, 600 * Self.millisecond)
        (nemesis.stepsMax, nemesis.endsWithStart) = (self.one(of: [3, 4, 6]), true)
        nemesis.affinity = 0.7
        return nemesis
    }

    mutating func overlappingNemesis(
        of kinds: [FaultKind],
        for experiment: Experiment,
        on cluster: ResolvedCluster
    ) -> Nemesis {
        var nemesis = Nemesis(choices: kinds.map { self.choice(of: $0, on: cluster) })
        // A single member serves no client until it has elected itself again.
        let failover = self.storeFailover
        nemesis.pace(failover: cluster.members.count == 1 ? 2 * failover : failover)
        // The time before the first fault gives the checks their evidence.
        (nemesis.start, nemesis.quiet) = (1_500 * Self.millisecond, Self.second)
        if cluster.members.count >= 3, self.focus.group == .snapshot, self.random.chance(0.7) {
            // The snapshot needs the other members, so it replaces the drawn faults.
            (nemesis.opening, nemesis.stepsMax) = (.snapshot, 3)
            nemesis.interval = 2 * Self.second...3 * Self.second
            nemesis.choices = self.conditionalChoices(
                among: [.activity(.sendingSnapshot), .activity(.receivingSnapshot)],
                weight: 1
            )
            return nemesis
        }
        // A crash point is reached only while the cluster works.
        if self.focus.group != nil { nemesis.overlap = self.one(of: [1, 2]) }
        nemesis.affinity = self.one(of: [0, 0.6])
        nemesis.crashPoints = self.crashPoints(for: kinds, in: experiment, on: cluster)
        // A backend with a long batch interval may never sync.
        let defragments = kinds.contains { $0.traits.contains(.defragments) }
        nemesis.diskFile = self.one(of: [
            nil, defragments ? Nemesis.defragmentationCopy : "*.wal",
            experiment.flags.contains { $0.name == "backend-batch-interval" }
                || !cluster.storeKind.has(.goBackend) ? nil : "db",
        ])
        let request = FaultCondition.after(action: self.one(of: experiment.workload.requestActions))
        nemesis.choices += self.conditionalChoices(
            among: [request] + self.focus.activities.map { .activity($0) },
            weight: nemesis.choices.reduce(0) { $0 + $1.weight } / 3
        )
        return nemesis
    }

    /// A weight and a duration for a kind.
    private mutating func choice(of kind: FaultKind, on cluster: ResolvedCluster) -> Nemesis.Choice
    {
        // Short crashes leave time for many. A stall must outlast leases, and a delay must meet its point.
        let keepsDown = kind.sample?.keepsDown == true
        let isDiskTrouble = kind.sample?.disk != nil && !keepsDown
        let short = 200 * Self.millisecond
        let longest: Int64 =
            if kind.traits.contains(.actsOnlyAtPoint) || isDiskTrouble {
                self.time(2_000, cluster.members.count == 1 ? 2_000 : 6_000)
            } else if cluster.members.count == 1 {
                short
            } else if keepsDown {
                self.one(of: [short, short, 2 * self.storeFailover])
            } else {
                self.one(of: [self.storeFailover / 2, 3 * Self.second, 6 * Self.second])
            }
        return Nemesis.Choice(kind, weight: self.one(of: [3, 9]), duration: longest / 2...longest)
    }

    /// In some runs, one kind that waits for one of the conditions.
    private mutating func conditionalChoices(
        among conditions: [FaultCondition],
        weight: Int
    ) -> [Nemesis.Choice] {
        guard self.random.chance(0.4) else { return [] }
        let short = 200 * Self.millisecond
        let duration = self.one(of: [short, short, self.storeFailover * 3 / 2])
        var choice = Nemesis.Choice(
            self.one(of: [.kill, .kill, .pause, .defrag, .compact]),
            weight: weight,
            duration: duration...duration
        )
        choice.condition = self.one(of: conditions)
        return [choice]
    }

    /// The group of the focus, or else two groups; nil in some runs.
    private mutating func crashPoints(
        for kinds: [FaultKind],
        in experiment: Experiment,
        on cluster: ResolvedCluster
    ) -> [CrashPoint?]? {
        guard
            kinds.contains(where: { $0.traits.contains(.actsOnlyAtPoint) })
                || self.random.chance(0.6)
        else { return nil }
        let groups = Self.groups(of: experiment, on: cluster)
        if let group = self.focus.group, groups.contains(group) { return [.group(group)] }
        return [.group(self.one(of: groups)), .group(self.one(of: groups))]
    }

    /// The groups of crash points that this experiment reaches.
    private static func groups(
        of experiment: Experiment,
        on cluster: ResolvedCluster
    ) -> [CrashPointGroup] {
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
}
