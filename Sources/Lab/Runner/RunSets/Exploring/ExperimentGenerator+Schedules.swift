import Basics
import ClusterModel
import Clusters
import Experiments
import Faults
import Platform
import Verdicts

/// The nemeses for systems and for the user's own experiments. Those that are not dense have a few long faults.
extension ExperimentGenerator {
    static let serviceStepsMax = 3
    /// The load before, between and after the faults.
    private static let serviceRest = 2_000 * Self.millisecond
    private static let partitions: [FaultKind] = [.cut, .split, .bridge, .ring]

    /// The experiment with a new schedule, which is empty if the cluster allows none of the drawn faults.
    mutating func rescheduled(
        _ original: Experiment,
        on cluster: ResolvedCluster,
        damagesDisks: Bool
    ) -> Experiment {
        if let nemesis = original.nemesis {
            return self.drawn(by: nemesis, for: original, on: cluster)
        }
        let capabilities = cluster.capabilities(.planned, instances: original.instances)
        let possible = capabilities.possibleKinds.filter {
            !self.excludedKinds.contains($0)
                && Self.draws($0, for: original, on: cluster, damagesDisks: damagesDisks)
        }
        var experiment = original
        guard !possible.isEmpty else {
            experiment.steps = []
            return experiment
        }
        let kinds = self.withPrerequisites(
            self.serviceKinds(among: possible),
            among: possible,
            on: cluster
        )
        // Without files, a member that restarts before the others have caught up may have the last copy of a write.
        let mayRestart = !self.mayLackFiles || capabilities.lack(of: .command(.caughtUp)) == nil
        let overlapping = kinds.filter {
            capabilities.mayOverlapFaults($0, replicas: cluster.replicas.count)
                && (mayRestart || !$0.changesCluster)
        }
        // Programs need the time for their leases, and limits are meant for single faults.
        if self.isDense, overlapping.first == kinds[0], original.programs.isEmpty,
            !original.measuresTimes
        {
            return self.denseExperiment(
                from: original,
                of: overlapping,
                among: possible,
                on: cluster
            )
        }
        let length = Self.faultLength(in: original, on: cluster)
        let nemesis = self.shortNemesis(of: kinds, lasting: length, for: original)
        // The other services may never write, and a disk fault without effect decides nothing.
        let needsWrites = kinds.contains(where: \.needsWrites)
        let members = needsWrites || self.random.chance(0.5) ? cluster.replicas : cluster.members
        experiment.duration = 10 * length
        self.schedule(&experiment, by: nemesis, for: members, of: cluster)
        experiment.duration = FaultSchedule(experiment.steps).end + Self.serviceRest
        return experiment
    }

    /// Whether a new schedule may have a kind that the cluster supports; `original` is nil for a system's promises.
    static func draws(
        _ kind: FaultKind,
        for original: Experiment?,
        on cluster: ResolvedCluster,
        damagesDisks: Bool
    ) -> Bool {
        if let nemesis = original?.nemesis {
            return nemesis.choices.contains { $0.kind == kind && $0.weight > 0 }
        }
        // Many systems rely on their clocks by design, so the user's own faults must include one.
        if kind.traits.contains(.shiftsClocks), original?.shiftsClocks != true { return false }
        guard cluster.hasEtcdAPI else { return damagesDisks || !kind.damagesDisk }
        // The others need a workload and flags that suit them.
        return [.process, .link, .cpu].contains(kind.sample?.mechanism)
    }

    /// The time that a failover or a takeover needs, in nanoseconds.
    private static func faultLength(in experiment: Experiment, on cluster: ResolvedCluster) -> Int64
    {
        let failover =
            cluster.promises?.faultLength ?? max(cluster.electionTimeout * 5, Duration.seconds(2))
        // Only the user's own faults show how long the leases of a program are.
        return experiment.steps.compactMap(\.duration).reduce(failover.nanoseconds, max)
    }

    /// The main kind of a run, and one or two others.
    ///
    /// Runs are long and therefore few. Consecutive seeds take the usual causes of lost data in turn
    /// as their main kind, and all kinds in turn as their second.
    private mutating func serviceKinds(among possible: [FaultKind]) -> [FaultKind] {
        let groups = [
            possible.filter(Self.partitions.contains),
            possible.filter { $0 == .isolate },
            possible.filter { $0.traits.contains(.cutsPower) },
            possible.filter { $0.sample?.mechanism == .process },
            possible.filter(FaultKind.operations.contains),
            possible.filter(\.damagesDisk),
        ].filter { !$0.isEmpty }
        // A further attempt tries the next group, since a lone member may allow nothing of this one.
        let turn = self.seed + UInt64(self.attempt)
        let main = self.one(
            of: groups.isEmpty ? possible : groups[Int(turn % UInt64(groups.count))]
        )
        // Each round starts one kind later, so that it pairs other kinds.
        let (round, place) = self.seed.quotientAndRemainder(dividingBy: UInt64(possible.count))
        let second = possible[Int((round + place) % UInt64(possible.count))]
        return [main, second] + (self.random.chance(0.3) ? [self.one(of: possible)] : [])
    }

    /// Most of its few faults have this length, and the others end during a failover.
    private mutating func shortNemesis(
        of kinds: [FaultKind],
        lasting length: Int64,
        for original: Experiment
    ) -> Nemesis {
        let short = (500 * Self.millisecond)...(length / 2)
        let choices = kinds.map { kind in
            let isShort = self.random.chance(kind.traits.contains(.cutsPower) ? 0.8 : 0.2)
            return Nemesis.Choice(kind, weight: 1, duration: isShort ? short : length...length)
        }
        var nemesis = Nemesis(choices: choices, interval: short)
        (nemesis.start, nemesis.stepsMax) = (Self.serviceRest, Self.serviceStepsMax)
        nemesis.takesChoicesInTurn = true
        // The time of an operation is unknown, and the later steps are drawn for its result.
        if kinds.contains(where: FaultKind.operations.contains) || self.random.chance(0.6) {
            nemesis.gap = Self.serviceRest
        }
        if original.outlastsLeases { nemesis.leaseLength = length }
        let instances: [Target] =
            original.expectations.exclusive || original.election != nil
            ? [.holder] : original.instances.map(Target.member)
        if !instances.isEmpty { nemesis.targets = [nil, self.one(of: instances)] }
        return nemesis
    }
}

extension Capabilities {
    /// Whether it is a fault, a handover, or an operation that can have `duringFaults`.
    fileprivate func mayOverlapFaults(_ kind: FaultKind, replicas: Int) -> Bool {
        guard kind.changesCluster, let sample = self.sample(of: kind) else { return true }
        return replicas > (sample.has(.discardsData) ? 2 : 1)
            && self.obstacle(toOverlapping: sample) == nil
    }
}

extension Experiment {
    fileprivate var shiftsClocks: Bool { self.steps.contains { $0.fault.has(.shiftsClocks) } }
}
