import Basics
import ClusterModel
import Clusters
import Experiments
import Faults
import Platform

/// Runs with a fault about once in each failover, for the bugs that need several in quick succession.
extension SwarmDrawing {
    private static let second = 1_000 * Self.millisecond
    /// The kinds that depose a leader, of which a dense run has at least one.
    private static let deposingKinds: [FaultKind] = [.isolate, .isolate, .kill, .pause]

    /// The usual time of a failover, in nanoseconds.
    ///
    /// Until the search has measured it, it is a third of the longest that the cluster file allows.
    func failover(of cluster: ResolvedCluster) -> Int64 {
        let longest = cluster.failoverTime.nanoseconds
        let time = min(longest, self.memory.failover ?? longest / 3)
        // The lab needs some hundred milliseconds to inject and probe a fault.
        return max(500, time / Self.millisecond) * Self.millisecond
    }

    /// The manual tells users to exclude power losses if their system keeps its data in memory.
    private var mayLackFiles: Bool { self.excludedKinds.flatMap(\.traits).contains(.cutsPower) }

    /// True for one seed of five.
    private var hasSpellsWithoutLoad: Bool {
        var random = SeededRandom(seed: self.seed ^ "spells".stableHash)
        return random.chance(0.2)
    }

    /// The experiment with a dense schedule of these kinds, none of which is an operation.
    ///
    /// Each run has only some of the further means, because all of them at once find less.
    mutating func dense(
        _ original: Experiment,
        of kinds: [FaultKind],
        among possible: [FaultKind],
        on cluster: ResolvedCluster
    ) -> Experiment {
        let failover = self.failover(of: cluster)
        let capabilities = cluster.capabilities(.planned)
        let deposing = Self.deposingKinds.filter(possible.contains)
        let all = (deposing.isEmpty ? [] : [self.one(of: deposing)]) + kinds
        var nemesis = Nemesis(
            choices: all.enumerated().map { Nemesis.Choice($1, weight: $0 < 2 ? 3 : 1) }
        )
        nemesis.pace(failover: failover)
        nemesis.service = cluster.plannedService
        nemesis.avoidsLeader = cluster.lacks.contains(.leader)
        nemesis.strobesClocks = original.steps.contains(where: \.fault.isStrobe)
        nemesis.reorders =
            self.random.chance(0.35) && possible.contains(.slow) && cluster.replicas.count > 1
            && capabilities.obstacle(to: .reorder(upTo: failover, duplicates: true)) == nil
        nemesis.rotatesLeader =
            !cluster.hasEtcdAPI && self.memory.lacksDigests && possible.contains(.pause)
            && nemesis.avoidsLeader != true && cluster.replicas.count > 1
        nemesis.endsOneAtATime = self.mayLackFiles
        nemesis.cutsOffClients =
            self.hasSpellsWithoutLoad && possible.contains(.cut) && cluster.replicas.count > 1
            && capabilities.obstacle(to: .cut(.all, .clients, oneWay: false)) == nil
        self.aim(&nemesis, among: possible, on: cluster)
        var experiment = original
        experiment.seed = self.seed
        experiment.isSequential = false
        experiment.duration = Self.length(ofDenseRunWith: failover)
        // The other services may never write, and take no part in a failover.
        let needsWrites =
            all.contains(where: \.needsWrites) || nemesis.crashPoints != nil
            || nemesis.heldPoint != nil
        let members = needsWrites || self.random.chance(0.75) ? cluster.replicas : cluster.members
        let schedule = nemesis.schedule(
            members: members.map(\.name),
            length: experiment.duration,
            seed: self.random.next()
        )
        let looksForFunctions = self.memory.looksForFunctions && possible.contains(.delay)
        let trial = ScheduledFault(
            at: 0,
            fault: .delay(.member(members[0].name), by: 10 * Self.millisecond, at: .anyFunction),
            duration: Self.second / 2,
            isOptional: true
        )
        // A fault on its process could make the tracer fail.
        let besideTrial = schedule.steps.filter {
            $0.at >= trial.end ?? 0 || !$0.fault.mayCollide(with: trial.fault)
        }
        experiment.steps = capabilities.possibleSteps(
            among: looksForFunctions ? [trial] + besideTrial : schedule.steps
        )
        return experiment
    }

    /// Aims the faults of some runs at functions, log lines or file calls.
    private mutating func aim(
        _ nemesis: inout Nemesis,
        among possible: [FaultKind],
        on cluster: ResolvedCluster
    ) {
        let texts = self.memory.logTexts
        let canDepose =
            possible.contains(.isolate) && nemesis.avoidsLeader != true
            && cluster.replicas.count > 2
        if self.random.chance(0.4), self.memory.hasFunctions {
            if self.random.chance(0.4), canDepose {
                nemesis.heldPoint = .anyFunction
            } else {
                nemesis.choices.append(Nemesis.Choice(.delay, weight: 12))
                nemesis.crashPoints = [nil, .anyFunction]
            }
        } else if self.random.chance(0.35), !texts.isEmpty {
            nemesis.logText = self.one(of: texts)
        } else if self.random.chance(0.15), possible.contains(.delay) {
            if self.random.chance(0.3), canDepose {
                nemesis.heldPoint = .anySync
            } else {
                nemesis.crashPoints = [nil, nil, .anySync, .file(.write, pattern: "*")]
            }
        }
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
        experiment.seed = self.seed
        experiment.disturbance = .schedule(
            nemesis.schedule(
                members: cluster.members.map(\.name),
                length: original.duration,
                seed: self.random.next()
            )
        )
        return experiment
    }
}

extension FaultKind {
    /// Whether it acts only on a member that writes files.
    var needsWrites: Bool { [.disk, .thread].contains(self.sample?.mechanism) }
}
