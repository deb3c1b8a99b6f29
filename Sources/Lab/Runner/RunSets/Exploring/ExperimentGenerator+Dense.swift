import Basics
import ClusterModel
import Clusters
import Experiments
import Faults
import Platform

/// Runs with a fault about once in each failover, for the bugs that need several in quick succession.
extension ExperimentGenerator {
    /// The kinds that depose a leader, of which a dense run has at least one.
    private static let deposingKinds: [FaultKind] = [.isolate, .isolate, .kill, .pause]

    /// The usual time of a failover, in nanoseconds.
    ///
    /// Until the search has measured it, it is a third of the longest that the cluster file allows.
    func failover(of cluster: ResolvedCluster) -> Int64 {
        let longest = cluster.failoverTime.nanoseconds
        let time = min(longest, self.memory.failover ?? longest / 3)
        return max(Self.failoverMin, time / Self.millisecond * Self.millisecond)
    }

    /// The manual tells users to exclude power losses if their system keeps its data in memory.
    var mayLackFiles: Bool { self.excludedKinds.flatMap(\.traits).contains(.cutsPower) }

    /// The experiment with a dense schedule of these kinds.
    ///
    /// Each run has only some of the further means, because all of them at once find less.
    mutating func denseExperiment(
        from original: Experiment,
        of kinds: [FaultKind],
        among possible: [FaultKind],
        on cluster: ResolvedCluster
    ) -> Experiment {
        let failover = self.failover(of: cluster)
        let hasPeers = cluster.replicas.count > 1
        var nemesis = Nemesis(choices: self.denseChoices(of: kinds, among: possible))
        nemesis.pace(failover: failover)
        nemesis.strobesClocks = original.steps.contains(where: \.fault.isStrobe)
        // An operation finishes only at a moment without faults.
        let changesCluster = kinds.contains(where: \.changesCluster)
        if self.random.chance(0.4), possible.contains(.slow), hasPeers, !changesCluster {
            nemesis.network = .reordered
        }
        // Until a system has given digests, changes of leader let clients see more members' data.
        nemesis.rotatesLeader =
            !cluster.hasEtcdAPI && !self.memory.hasDigests && possible.contains(.pause)
            && !cluster.lacks.contains(.leader) && hasPeers
        nemesis.endsOneAtATime = self.mayLackFiles
        if self.memory.looksForFunctions, possible.contains(.delay) {
            nemesis.opening = .functionTrial
        }
        // The seeds take turns at their first kind, so even a search with few runs has this pattern.
        if kinds.first == .powerLoss, Self.canElect(cluster), possible.contains(.pause),
            self.random.chance(0.7)
        {
            nemesis.pattern = .changingMajority
            nemesis.network = nil
        } else if !changesCluster {
            // A pattern would replace the operations, which only a few seeds have.
            self.aim(&nemesis, among: possible, on: cluster)
        }
        let spells = if case .staggeredOutage = nemesis.pattern { 0.7 } else { 0.2 }
        nemesis.cutsOffClients = self.random.chance(spells) && possible.contains(.cut) && hasPeers
        // The other services may never write, and take no part in a failover.
        let needsWrites =
            kinds.contains(where: \.needsWrites) || nemesis.crashPoints != nil
            || nemesis.pattern != nil
        let members = needsWrites || self.random.chance(0.75) ? cluster.replicas : cluster.members
        var experiment = original
        experiment.duration = Self.length(ofDenseRunWith: failover)
        self.schedule(&experiment, by: nemesis, for: members, of: cluster)
        // The faults may leave no moment with a leader, and a verdict needs requests that succeeded.
        experiment.duration += Int64(60_000 / max(30, experiment.rate)) * Self.millisecond
        return experiment
    }

    /// A kind that deposes leaders, the run's own kinds, and sometimes handovers.
    private mutating func denseChoices(
        of kinds: [FaultKind],
        among possible: [FaultKind]
    ) -> [Nemesis.Choice] {
        // Without files, a member that ends during an operation could have the last copy of a write.
        let sparesProcesses = self.mayLackFiles && kinds.contains(where: \.changesCluster)
        let suitable = possible.filter { !sparesProcesses || $0.sample?.endsProcesses != true }
        let deposing = Self.deposingKinds.filter(suitable.contains)
        let first = deposing.isEmpty ? [] : [self.one(of: deposing)]
        let all = first + kinds + (self.random.chance(0.3) ? [.moveLeader] : [])
        return all.filter(suitable.contains).enumerated().map { index, kind in
            var choice = Nemesis.Choice(kind, weight: index < 2 ? 3 : 1)
            if kind.changesCluster { choice.isDuringFaults = true }
            return choice
        }
    }

    /// Aims the faults of some runs at elections, functions, log lines or file calls.
    private mutating func aim(
        _ nemesis: inout Nemesis,
        among possible: [FaultKind],
        on cluster: ResolvedCluster
    ) {
        let texts = self.memory.logTexts
        let canElect = Self.canElect(cluster)
        let canDepose = canElect && possible.contains(.isolate)
        let crashes = [FaultKind.kill, .powerLoss].filter(possible.contains)
        if self.random.chance(0.12), canElect, !self.mayLackFiles, !crashes.isEmpty {
            nemesis.pattern = .staggeredOutage(self.one(of: crashes))
        } else if self.random.chance(0.15), canElect,
            [FaultKind.slow, .pause].allSatisfy(possible.contains)
        {
            // The probes of other link faults could not tell their effect from the latency.
            nemesis.choices.removeAll { $0.kind.sample?.link != nil }
            nemesis.choices.append(Nemesis.Choice(.pause, weight: 6))
            nemesis.network = .slow
        } else if self.random.chance(0.4), self.memory.hasFunctions {
            if self.random.chance(0.4), canDepose {
                nemesis.pattern = .heldThread(.anyFunction)
            } else {
                nemesis.choices.append(Nemesis.Choice(.delay, weight: 12))
                nemesis.crashPoints = [nil, .anyFunction]
            }
        } else if self.random.chance(0.35), !texts.isEmpty {
            let condition = FaultCondition.log(text: self.one(of: texts))
            for var choice in nemesis.choices where choice.kind.sample?.canHitGroups == true {
                choice.condition = condition
                nemesis.choices.append(choice)
            }
        } else if self.random.chance(0.15), possible.contains(.delay) {
            if self.random.chance(0.3), canDepose {
                nemesis.pattern = .heldThread(.anySync)
            } else {
                nemesis.crashPoints = [nil, nil, .anySync, .file(.write, pattern: "*")]
            }
        }
    }

    private static func canElect(_ cluster: ResolvedCluster) -> Bool {
        !cluster.lacks.contains(.leader) && cluster.replicas.count > 2
    }

    /// Thirty failovers, but only eight of a slow system.
    private static func length(ofDenseRunWith failover: Int64) -> Int64 {
        let length = min(30 * failover, max(60 * Self.second, 8 * failover))
        return max(20, length / Self.second) * Self.second
    }

    /// The experiment with a schedule from its own nemesis.
    mutating func drawn(
        by nemesis: Nemesis,
        for original: Experiment,
        on cluster: ResolvedCluster
    ) -> Experiment {
        let capabilities = cluster.capabilities(.planned, instances: original.instances)
        var nemesis = nemesis.fitted(to: capabilities, failover: self.failover(of: cluster))
        nemesis.choices.removeAll { self.excludedKinds.contains($0.kind) }
        nemesis.endsOneAtATime = self.mayLackFiles
        var experiment = original
        self.schedule(&experiment, by: nemesis, for: cluster.members, of: cluster)
        experiment.isSequential = original.isSequential
        return experiment
    }
}

extension FaultKind {
    /// Whether it is an operation other than a handover.
    var changesCluster: Bool {
        Self.operations.contains(self) && !self.traits.contains(.movesLeader)
    }

    /// Whether it acts only on a member that writes files.
    var needsWrites: Bool { [.disk, .thread].contains(self.sample?.mechanism) }
}
