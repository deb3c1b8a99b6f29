import Basics
import ClusterModel
import Clusters
import Experiments
import Faults
import Histories
import Platform
import Verdicts
import Workloads

/// Runs on services, of which the lab knows only their promises.
extension SwarmDrawing {
    static let serviceStepsMax = 3
    /// The load before, between and after the faults.
    private static let serviceRest = 2_000 * Self.millisecond

    /// The experiment has no steps if the cluster allows none of the drawn faults.
    ///
    /// It has no audit, because a system may refuse an operation by design.
    mutating func experiment(
        on cluster: ResolvedCluster,
        file: String,
        heldTo promises: Promises,
        damagesDisks: Bool
    ) throws -> Experiment {
        var experiment = self.blankExperiment(file: file)
        var promises = promises
        if let kind = self.workloadKind { promises.workloads = [kind.rawValue] }
        experiment.use(try self.one(of: promises.checkedWorkloads()))
        experiment.expect(promises)
        experiment.clients = cluster.replicas.count * 2
        experiment.rate = self.one(of: [30, 60])
        if experiment.expectations.isolation != nil {
            // Most anomalies need transactions that overlap.
            experiment.clients = max(experiment.clients, 8)
            experiment.rate *= 20
        }
        experiment.clientTimeout = self.time(1_000, 2_000, 5_000)

        let capabilities = cluster.capabilities(.planned)
        let possible = capabilities.possibleKinds.filter { damagesDisks || !$0.damagesDisk }
        let kinds = self.withPrerequisites(
            self.serviceKinds(among: possible),
            among: possible,
            on: cluster
        )
        // The quorum is unknown, so an operation needs all members.
        experiment.isSequential =
            kinds.contains(where: FaultKind.operations.contains) || self.random.chance(0.6)
        let drawn = self.serviceSteps(
            of: kinds,
            on: cluster,
            length: promises.faultLength.nanoseconds,
            overlaps: !experiment.isSequential
        )
        var steps: [ScheduledFault] = []
        for step in capabilities.possibleSteps(among: drawn).prefix(Self.serviceStepsMax) {
            let obstacle = capabilities.obstacle(to: step.fault, after: steps.map(\.fault))
            // The later steps were drawn for the members that this one would leave.
            guard obstacle == nil else { break }
            steps.append(step)
        }
        // No system has to survive the loss of several disks.
        while steps.count(where: \.fault.kind.damagesDisk) > 1 { steps.removeLast() }
        if experiment.isSequential {
            experiment.steps = Self.inSequence(
                steps,
                from: Self.serviceRest,
                pause: Self.serviceRest
            )
        } else {
            experiment.steps = steps.map { step in
                var moved = step
                moved.at += Self.serviceRest - steps[0].at
                moved.isOptional = true
                return moved
            }
        }
        experiment.duration = FaultSchedule(experiment.steps).end + Self.serviceRest
        return experiment
    }

    /// The main kind of a run, and up to two others.
    ///
    /// Runs are long and therefore few, so consecutive seeds take the usual causes of lost data in turn.
    private mutating func serviceKinds(among possible: [FaultKind]) -> [FaultKind] {
        let groups = [
            possible,
            possible.filter { $0 == .isolate },
            possible.filter { $0.traits.contains(.cutsPower) },
            possible.filter { $0.sample?.mechanism == .process },
            possible.filter(FaultKind.operations.contains),
            possible.filter(\.damagesDisk),
        ].filter { !$0.isEmpty }
        let main = self.one(of: groups[Int(self.seed % UInt64(groups.count))])
        return [main] + (0..<self.random.below(3)).map { _ in self.one(of: possible) }
    }

    /// Most faults have the `length` that a failover needs, and the others end during one.
    private mutating func serviceSteps(
        of kinds: [FaultKind],
        on cluster: ResolvedCluster,
        length: Int64,
        overlaps: Bool
    ) -> [ScheduledFault] {
        let long = length...length
        let short = (500 * Self.millisecond)...(length / 2)
        let choices = kinds.enumerated().map { index, kind in
            let isShort = self.random.chance(kind.traits.contains(.cutsPower) ? 0.8 : 0.2)
            return Nemesis.Choice(
                kind,
                weight: index == 0 ? 3 : 1,
                duration: isShort ? short : long
            )
        }
        var nemesis = Nemesis(choices: choices, interval: overlaps ? short : long)
        nemesis.service = cluster.plannedService
        nemesis.avoidsLeader = cluster.lacks.contains(.leader)
        // The other services may never write, and a disk fault without effect decides nothing.
        let needsWrites = kinds.contains { $0.sample?.mechanism == .disk }
        let members = needsWrites || self.random.chance(0.5) ? cluster.replicas : cluster.members
        return nemesis.schedule(
            members: members.map(\.name),
            length: 20 * length,
            seed: self.random.next()
        ).steps
    }
}
