import Verdicts
import Basics
import ClusterModel
import Faults
import Workloads

/// Draws the experiment of one seed of a search.
///
/// Each feature is left out of many runs, so that a frequent failure does not end all runs that could show a rare
/// one (Groce et al., "Swarm Testing", 2012).
struct SwarmDrawing {
    private static let millisecond: Int64 = 1_000_000
    private static let duration = 12_000 * Self.millisecond

    /// Legal values that make rare paths common, or widen the time between two steps of the store.
    static let flags: KeyValuePairs = [
        "snapshot-count": ["10", "50", "300"],
        "experimental-snapshot-catchup-entries": ["10", "100"],
        "backend-batch-interval": ["1ms", "10ms", "2s", "60s"],
        "backend-batch-limit": ["1", "20", "1000000"],
        "experimental-compaction-batch-limit": ["2", "10", "50"],
        "experimental-watch-progress-notify-interval": ["100ms", "500ms"],
        "experimental-enable-lease-checkpoint": ["true"], "pre-vote": ["true", "false"],
        "max-wals": ["1"],
    ]
    private static let faults: [[FaultKind]] = [
        [.kill], [.kill], [.kill], [.kill], [.pause], [.pause], [.stop, .restart], [.delay],
        [.delay], [.isolate], [.isolate, .cut, .blackhole], [.slow],
        [.slowDisk], [.powerLoss], [.powerLoss], [.failedSync], [.slowCPU], [.compact], [.defrag],
        [.moveLeader], [.add, .promote, .remove], [.replace],
    ]

    private var random: SeededRandom
    private let seed: UInt64

    init(seed: UInt64) {
        self.seed = seed
        self.random = SeededRandom(seed: ~seed)
    }

    private mutating func one<Value>(of values: [Value]) -> Value {
        values[self.random.below(values.count)]
    }

    private mutating func time(_ milliseconds: Int64...) -> Int64 {
        self.one(of: milliseconds) * Self.millisecond
    }

    /// The name of a shipped cluster.
    mutating func cluster() -> String {
        self.one(of: [
            "one", "one", "three", "three", "three", "three", "three", "three", "five", "secure",
        ])
    }

    /// `flags` are the names of those that the store accepts.
    mutating func experiment(
        on cluster: ResolvedCluster,
        file: String,
        flags: Set<String>,
        _ capabilities: Capabilities
    ) -> Experiment {
        var experiment = Experiment(name: "explore", file: "tern explore", clusterFile: file)
        (experiment.seed, experiment.duration) = (self.seed, Self.duration)
        experiment.store = cluster.storeKind
        experiment.use(self.workload(on: cluster))
        // Every watch records every value, and every user has a connection for each client.
        experiment.clients = self.one(
            of: experiment.expectations.watch || experiment.expectations.users
                ? [4, 6] : [6, 12, 24]
        )
        experiment.rate = self.one(of: [100, 200, 300])
        experiment.clientTimeout = self.time(1_000, 1_000, 8_000)
        let election = self.one(of: [300, 500, 1_000])
        var settings = [
            ("election-timeout", "\(election)"), ("heartbeat-interval", "\(election / 10)"),
            ("strict-reconfig-check", "false"),
        ]
        for (name, values) in Self.flags {
            let value = self.one(of: values)
            if self.random.chance(0.5), flags.contains(name) { settings.append((name, value)) }
        }
        experiment.flags = settings.map { .init($0, values: [$1]) }
        // A small cluster may allow none of the drawn faults.
        for _ in 0..<10 where experiment.steps.isEmpty {
            experiment.steps = self.steps(of: experiment, on: cluster).filter {
                capabilities.obstacle(to: $0.fault) == nil
            }
        }
        if self.random.chance(0.15),
            !experiment.steps.contains(where: {
                $0.fault.requirements.contains(.store(.membership))
            })
        {
            experiment.workload.changesMembers = true
        }
        return experiment
    }

    private mutating func workload(on cluster: ResolvedCluster) -> WorkloadOptions {
        let isShared = cluster.data != nil || cluster.kubernetes != nil
        let kinds: [WorkloadOptions.Kind] =
            [.register, .register, .kubernetes, .watch, .watch, .watch, .watch, .lease, .lease]
            + (isShared ? [] : [.transactions])
        var workload = WorkloadOptions(
            kind: cluster.users != nil && !isShared && self.random.chance(0.7)
                ? .users : self.one(of: kinds + [.lock])
        )
        if kinds.contains(workload.kind), self.random.chance(0.3) {
            workload.mix = [self.one(of: kinds)]
        }
        (workload.keys, workload.valueSize) = (
            workload.kind == .lock ? 2 : self.one(of: [2, 4, 10, 40]),
            self.one(of: [16, 16, 16, 300, 2_000])
        )
        (workload.watchers, workload.ttl) = (self.one(of: [2, 3, 6]), self.one(of: [2, 3]))
        // The checks need the most frequent actions as evidence, and the actions of locks and users need each other.
        let needed =
            workload.parts.flatMap { $0.resolvedWeights.filter { $0.weight >= 20 }.map(\.action) }
            + ["grant", "watch", "write"]
        workload.weights = workload.resolvedWeights.map { usual in
            let mayLack = kinds.contains(workload.kind) && !needed.contains(usual.action)
            return .init(
                usual.action,
                usual.weight * self.one(of: mayLack ? [0, 0, 0, 1, 3, 12] : [1, 3])
            )
        }
        guard workload.kinds.contains(where: \.hasWatches) else { return workload }
        if self.random.chance(0.4) { workload.compactsNewest = true }
        if self.random.chance(0.4) { workload.sharesStream = true }
        if self.random.chance(0.25) { workload.readDelay = self.time(20, 200) }
        return workload
    }

    private mutating func steps(
        of experiment: Experiment,
        on cluster: ResolvedCluster
    ) -> [ScheduledFault] {
        let kinds = (0...self.random.below(3)).flatMap { _ in self.one(of: Self.faults) }
        let longest = self.time(400, 400, 2_000, 6_000)
        var nemesis = Nemesis(
            choices: kinds.map { .init($0, weight: self.one(of: [1, 4])) },
            interval: 500 * Self.millisecond...1_500 * Self.millisecond,
            duration: longest / 2...longest,
            overlap: self.one(of: [1, 1, 2]),
            quiet: 2_000 * Self.millisecond
        )
        if kinds.contains(.delay) || self.random.chance(0.6) {
            let groups = self.groups(of: experiment, on: cluster)
            nemesis.crashPoints = (0..<2).map { _ in .group(self.one(of: groups)) }
        }
        var steps = nemesis.schedule(
            members: cluster.members.map(\.name),
            length: Self.duration,
            seed: self.random.next()
        ).steps
        // A backend with a long batch interval may never sync.
        let file = self.one(of: [
            nil, "*.wal",
            experiment.flags.contains { $0.name == "backend-batch-interval" }
                || cluster.storeKind == .tern ? nil : "db",
        ])
        for index in steps.indices {
            steps[index].isOptional = true
            // The first second gives the checks their evidence.
            steps[index].at += 1_000 * Self.millisecond
            if let file { steps[index].fault = steps[index].fault.limited(to: file) }
        }
        var conditions = experiment.workload.requestActions.map(FaultCondition.after)
        conditions = [self.one(of: conditions), .activity(.campaigning)]
        if kinds.contains(.compact) || experiment.workload.requestActions.contains("compact") {
            conditions += [.activity(.compacting), .activity(.compacting)]
        }
        if kinds.contains(.defrag) { conditions.append(.activity(.defragmenting)) }
        if cluster.members.count >= 3,
            experiment.flags.contains(where: { $0.name == "snapshot-count" }),
            self.random.chance(0.35)
        {
            // It needs the other members, so it replaces the drawn faults.
            steps = self.step("isolate @any --until snapshot", at: 1_000, for: nil)
            conditions = [.activity(.sendingSnapshot), .activity(.receivingSnapshot)]
        }
        guard !steps.isEmpty, self.random.chance(0.4) else { return steps }
        let (condition, fault) = (
            self.one(of: conditions),
            self.one(of: [
                "kill @trigger", "kill @trigger", "pause @trigger", "defrag @trigger", "compact",
            ])
        )
        return steps
            + [1_000, 4_000, 7_000].flatMap {
                self.step(
                    fault,
                    at: $0,
                    for: min(longest, 2_000 * Self.millisecond),
                    when: condition
                )
            }
    }

    /// The groups of crash points that this experiment reaches.
    private func groups(of experiment: Experiment, on cluster: ResolvedCluster) -> [CrashPointGroup]
    {
        var groups: [CrashPointGroup] = [.wal, .apply, .defrag]
        guard cluster.storeKind == .etcd else { return groups }
        if !experiment.flags.contains(where: { $0.values == ["60s"] }) { groups.append(.backend) }
        if experiment.flags.contains(where: { $0.name == "snapshot-count" }) {
            groups.append(.snapshot)
        }
        return groups + [.compaction, .read] + (experiment.expectations.watch ? [.watch] : [])
            + (experiment.expectations.lease ? [.lease] : [])
    }

    private func step(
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
