import Basics
import ClusterModel
import Clusters
import Experiments
import Faults
import Platform
import Verdicts

/// The schedules for systems and for the user's own experiments. Those that are not dense have a few long faults.
extension SwarmDrawing {
    /// The facts from which the steps of one run are drawn.
    private struct Subject {
        let cluster: ResolvedCluster
        let capabilities: Capabilities
        /// The time that a failover or a takeover needs, in nanoseconds.
        let faultLength: Int64
        /// The instances that faults may hit.
        let programTargets: [Target]
        let original: Experiment
    }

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
        let subject = Self.subject(of: original, on: cluster)
        let possible = subject.capabilities.possibleKinds.filter { kind in
            guard !self.excludedKinds.contains(kind) else { return false }
            // Many systems rely on their clocks by design, so the user's own faults must include one.
            if kind.traits.contains(.shiftsClocks), !original.shiftsClocks { return false }
            guard cluster.hasEtcdAPI else { return damagesDisks || !kind.damagesDisk }
            // The others need a workload and flags that suit them.
            return [.process, .link, .cpu].contains(kind.sample?.mechanism)
        }
        var experiment = original
        experiment.seed = self.seed
        experiment.steps = []
        guard !possible.isEmpty else { return experiment }
        let kinds = self.serviceKinds(among: possible)
        func isOperation(_ kind: FaultKind) -> Bool { FaultKind.operations.contains(kind) }
        // Programs need the time for their leases, and limits are meant for single faults.
        if self.isDense, !isOperation(kinds[0]), original.programs.isEmpty, !original.measuresTimes
        {
            return self.dense(
                original,
                of: kinds.filter { !isOperation($0) },
                among: possible,
                on: cluster
            )
        }
        if isOperation(kinds[0]), self.random.chance(0.7),
            let steps = self.operationDuringFault(among: possible, subject)
        {
            experiment.isSequential = false
            experiment.steps = steps
            experiment.duration = FaultSchedule(steps).end + Self.serviceRest
            return experiment
        }
        let all = self.withPrerequisites(kinds, among: possible, on: cluster)
        // The time of an operation is unknown, and the later steps are drawn for its result.
        experiment.isSequential =
            all.contains(where: isOperation) || self.random.chance(0.6)
        let steps = self.serviceSteps(of: all, subject, overlaps: !experiment.isSequential)
        if experiment.isSequential {
            experiment.steps = Self.inSequence(
                steps.map { Self.outlastingLease($0, subject) },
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

    /// A long fault on the holder outlasts its lease if one of the user's own faults does.
    private static func outlastingLease(
        _ step: ScheduledFault,
        _ subject: Subject
    ) -> ScheduledFault {
        guard subject.original.outlastsLeases, step.duration == subject.faultLength,
            step.fault.targets.contains(.holder)
        else { return step }
        var step = step
        (step.duration, step.outlastsLease) = (ScheduledFault.leaseTimeMin, true)
        return step
    }

    private static func subject(of experiment: Experiment, on cluster: ResolvedCluster) -> Subject {
        let failover =
            cluster.promises?.faultLength ?? max(cluster.electionTimeout * 5, Duration.seconds(2))
        // Only the user's own faults show how long the leases of a program are.
        let written = experiment.steps.compactMap(\.duration)
        let instances = experiment.instances
        return Subject(
            cluster: cluster,
            capabilities: cluster.capabilities(.planned, instances: instances),
            faultLength: written.reduce(failover.nanoseconds, max),
            programTargets: experiment.expectations.exclusive || experiment.election != nil
                ? [.holder] : instances.map(Target.member),
            original: experiment
        )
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

    /// A change of the members or of their version, in the first half of a fault; nil if the file allows none.
    private mutating func operationDuringFault(
        among possible: [FaultKind],
        _ subject: Subject
    ) -> [ScheduledFault]? {
        let members = subject.cluster.replicas.map(\.name)
        let victim = Target.member(self.one(of: members))
        let changes: [FaultKind] =
            [.add, .upgrade] + (members.count >= 3 ? [.remove, .replace] : [])
        let operations = changes.filter(possible.contains).compactMap(subject.capabilities.sample)
            .filter { subject.capabilities.obstacle(toOverlapping: $0) == nil }
        guard !operations.isEmpty, members.count > 1 else { return nil }
        let kinds = ([.isolate, .isolate, .kill, .pause] + Self.partitions).filter(
            possible.contains
        )
        guard !kinds.isEmpty else { return nil }
        // The reads before the operation may wait for the timeout of a member that does not answer.
        let length = subject.faultLength + 5_000 * Self.millisecond
        let nemesis = Self.nemesis(
            of: [.init(self.one(of: kinds), weight: 1, duration: length...length)],
            every: length...length,
            subject
        )
        let schedule = nemesis.schedule(
            members: members,
            length: 4 * length,
            seed: self.random.next()
        )
        guard var fault = schedule.steps.first else { return nil }
        fault.at = Self.serviceRest
        let delay = 500 + self.random.below(Int(subject.faultLength / 2 / Self.millisecond))
        var operation = ScheduledFault(
            at: fault.at + Int64(delay) * Self.millisecond,
            fault: self.one(of: operations).aimed(at: [victim])
        )
        operation.isDuringFaults = true
        return [fault, operation]
    }

    /// Most faults have the length that a failover needs, and the others end during one.
    private mutating func serviceSteps(
        of kinds: [FaultKind],
        _ subject: Subject,
        overlaps: Bool
    ) -> [ScheduledFault] {
        let long = subject.faultLength...subject.faultLength
        let short = (500 * Self.millisecond)...(subject.faultLength / 2)
        let choices = kinds.enumerated().map { index, kind in
            let isShort = self.random.chance(kind.traits.contains(.cutsPower) ? 0.8 : 0.2)
            return Nemesis.Choice(
                kind,
                weight: index == 0 ? 3 : 1,
                duration: isShort ? short : long
            )
        }
        var nemesis = Self.nemesis(of: choices, every: overlaps ? short : long, subject)
        if !subject.programTargets.isEmpty {
            nemesis.targets = [nil, self.one(of: subject.programTargets)]
        }
        // The other services may never write, and a disk fault without effect decides nothing.
        let needsWrites = kinds.contains(where: \.needsWrites)
        let cluster = subject.cluster
        let members = needsWrites || self.random.chance(0.5) ? cluster.replicas : cluster.members
        var best: (steps: [ScheduledFault], missing: Int) = ([], .max)
        // A nemesis draws by weight, so its first steps often lack a kind.
        for _ in 0..<20 where best.missing > 0 {
            let schedule = nemesis.schedule(
                members: members.map(\.name),
                length: 10 * subject.faultLength,
                seed: self.random.next()
            )
            let steps = Self.firstSteps(of: schedule, subject)
            let missing = Set(kinds.prefix(2)).subtracting(steps.map(\.fault.kind)).count
            if missing < best.missing { best = (steps, missing) }
        }
        return best.steps
    }

    private static func nemesis(
        of choices: [Nemesis.Choice],
        every interval: ClosedRange<Int64>,
        _ subject: Subject
    ) -> Nemesis {
        var nemesis = Nemesis(choices: choices, interval: interval)
        nemesis.service = subject.cluster.plannedService
        nemesis.avoidsLeader = subject.cluster.lacks.contains(.leader)
        return nemesis
    }

    private static func firstSteps(
        of schedule: FaultSchedule,
        _ subject: Subject
    ) -> [ScheduledFault] {
        var steps: [ScheduledFault] = []
        let (capabilities, original) = (subject.capabilities, subject.original)
        let allowed = schedule.steps.filter {
            original.toleratesCuts || !original.cutsOffInstance($0.fault)
        }
        for step in capabilities.possibleSteps(among: allowed).prefix(Self.serviceStepsMax) {
            // The later steps were drawn for the members that this one would leave.
            guard capabilities.obstacle(to: step.fault, after: steps.map(\.fault)) == nil else {
                break
            }
            steps.append(step)
        }
        // No system has to survive the loss of several disks.
        while steps.count(where: \.fault.kind.damagesDisk) > 1 { steps.removeLast() }
        return steps
    }
}

extension Experiment {
    /// Whether its own schedule shows that its programs work behind the proxies, or in the namespaces, that a cut needs.
    var toleratesCuts: Bool { self.steps.map(\.fault).contains(where: self.cutsOffInstance) }

    var shiftsClocks: Bool { self.steps.contains { $0.fault.has(.shiftsClocks) } }
}
