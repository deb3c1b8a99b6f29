import Experiments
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
    /// Races need a high rate, but some states of background work last only until the next write.
    private static let rates: [Double] = [30, 60, 150, 300, 300]

    /// Legal values that make rare paths common, or widen the time between two steps of the store.
    static let flags: KeyValuePairs = [
        "snapshot-count": ["10", "50", "300"],
        "experimental-snapshot-catchup-entries": ["10", "100"],
        "backend-batch-interval": ["1ms", "2s", "60s"],
        "backend-batch-limit": ["1", "20", "1000000"],
        "experimental-compaction-batch-limit": ["1", "2", "10", "50"],
        "experimental-watch-progress-notify-interval": ["100ms", "500ms"],
        "experimental-enable-lease-checkpoint": ["true"], "pre-vote": ["true", "false"],
        "max-wals": ["1"],
    ]

    private var random: SeededRandom
    private let seed: UInt64
    private var focus = SearchFocus.broad

    init(seed: UInt64) {
        self.seed = seed
        self.random = SeededRandom(seed: ~seed)
        if self.random.chance(0.75) { self.focus = .on(self.one(of: CrashPointGroup.allCases)) }
    }

    private mutating func one<Value>(of values: [Value]) -> Value {
        values[self.random.below(values.count)]
    }

    private mutating func time(_ milliseconds: Int64...) -> Int64 {
        self.one(of: milliseconds) * Self.millisecond
    }

    /// The name of a shipped cluster.
    mutating func cluster() -> String {
        self.one(
            of: ["three", "three", "three", "three", "three", "five", "secure"]
                + (self.focus.needsPeers ? [] : ["one", "one", "one"])
        )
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
        experiment.store = StoreChoice(cluster.storeKind)
        // A search has no time limits, and some bugs need an idle store.
        experiment.hasCanary = false
        experiment.use(self.workload(on: cluster))
        // Every watch records every value, and every user has a connection for each client.
        experiment.clients = self.one(
            of: experiment.expectations.watch || experiment.expectations.users
                ? [4, 6] : [6, 12, 24]
        )
        // Locks, users and a crashing single member have few successful requests.
        experiment.rate =
            [.users, .lock].contains(experiment.workload.kind)
            ? 300 : max(cluster.members.count == 1 ? 60 : 0, self.one(of: Self.rates))
        experiment.clientTimeout = self.time(300, 1_000, 8_000)
        let election = self.one(of: [300, 500, 1_000])
        var settings = [
            ("election-timeout", "\(election)"), ("heartbeat-interval", "\(election / 10)"),
            ("strict-reconfig-check", "false"),
        ]
        for (name, values) in Self.flags {
            let value = self.one(of: values)
            if self.random.chance(0.4) || self.focus.flags.contains(name), flags.contains(name) {
                settings.append((name, value))
            }
        }
        experiment.flags = settings.map { .init($0, values: [$1]) }
        // A small cluster may allow none of the drawn faults.
        for attempt in 0..<20 where experiment.steps.isEmpty {
            if attempt == 10 { self.focus = .broad }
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
        let isShared = cluster.data != nil || !cluster.componentNames.isEmpty
        let isAllowed = { (kind: WorkloadOptions.Kind) in !isShared || kind != .transactions }
        let kinds = WorkloadOptions.Kind.mixable.filter(isAllowed)
        var workload = WorkloadOptions(
            kind: cluster.users != nil && !isShared && self.random.chance(0.5)
                ? .users : self.one(of: self.focus.workloads.filter(isAllowed))
        )
        if kinds.contains(workload.kind), self.random.chance(0.2) {
            workload.mix = [self.one(of: kinds.filter { [first = workload.kind] in $0 != first })]
        }
        (workload.keys, workload.valueSize) = (
            workload.kind == .lock ? 2 : self.one(of: [2, 4, 10, 40]),
            self.one(of: [16, 16, 16, 300, 2_000])
        )
        (workload.watchers, workload.ttl) = (self.one(of: [2, 3, 6]), self.one(of: [2, 3]))
        // The checks need the most frequent actions as evidence, and the actions of locks need each other.
        let needed =
            workload.parts.flatMap { $0.resolvedWeights.filter { $0.weight >= 20 }.map(\.action) }
            + ["grant", "watch", "write", "change"]
        workload.weights = workload.resolvedWeights.map { usual in
            if self.focus.actions.contains(usual.action) {
                return .init(usual.action, usual.weight + self.one(of: [10, 30, 90]))
            }
            let mayLack = workload.kind != .lock && !needed.contains(usual.action)
            return .init(
                usual.action,
                usual.weight * self.one(of: mayLack ? [0, 0, 0, 1, 3, 12] : [1, 3])
            )
        }
        guard workload.kinds.contains(where: \.hasWatches) else { return workload }
        if self.random.chance(0.6) { workload.compactsNewest = true }
        if self.random.chance(0.5) { workload.watchAhead = self.one(of: [200, 1_000]) }
        if self.random.chance(0.4) { workload.sharesStream = true }
        // Without timely events, the checker cannot place the expiry of many leases.
        if self.random.chance(0.25), !workload.kinds.contains(.lease) {
            workload.readDelay = self.time(20, 200)
        }
        return workload
    }

    private mutating func steps(
        of experiment: Experiment,
        on cluster: ResolvedCluster
    ) -> [ScheduledFault] {
        var kinds = self.one(of: self.focus.faults)
        while kinds.count < 4, self.random.chance(self.focus.group == nil ? 0.6 : 0.25) {
            kinds += self.one(of: SearchFocus.broad.faults)
        }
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
        let file = self.one(of: [
            nil, "*.wal",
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
        let request = FaultCondition.after(action: self.one(of: experiment.workload.requestActions))
        return steps
            + self.conditionalSteps(among: [request] + self.focus.activities.map { .activity($0) })
    }

    private mutating func nemesis(
        of kinds: [FaultKind],
        for experiment: Experiment,
        on cluster: ResolvedCluster
    ) -> Nemesis {
        let choices = kinds.map { kind in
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
            return Nemesis.Choice(
                kind,
                weight: self.one(of: [1, 3]),
                duration: longest / 2...longest
            )
        }
        // A single member serves nobody until it has elected itself again.
        let interval = self.time(cluster.members.count == 1 ? 2_400 : 1_200)
        var nemesis = Nemesis(
            choices: choices,
            interval: interval / 2...interval,
            overlap: self.one(of: [1, 2]),
            quiet: 2_000 * Self.millisecond
        )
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
