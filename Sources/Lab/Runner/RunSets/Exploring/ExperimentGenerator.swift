import Experiments
import Basics
import ClusterModel
import Clusters
import Faults
import Verdicts
import Workloads

/// Generates the experiment for one seed of a search.
///
/// Each feature is left out of many runs, so that a frequent failure does not end all runs that could show a rare
/// one (Groce et al., "Swarm Testing", 2012).
struct ExperimentGenerator {
    /// The facts about the executables under test.
    struct Stores {
        /// The first is the one on which a cluster starts.
        var releases: [PlannedRelease] = []
        /// The drawn flags that the first release accepts, and those that all releases accept.
        var flags: Set<String> = []
        var commonFlags: Set<String> = []
    }

    static let millisecond: Int64 = 1_000_000
    static let second = 1_000 * Self.millisecond
    /// The lab needs about this long to inject and probe a fault.
    static let failoverMin = 500 * Self.millisecond
    /// The length of a dense run of a store.
    private static let duration = 12 * Self.second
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
        "max-wals": ["1"], "experimental-initial-corrupt-check": ["true"],
    ]

    var random: SeededRandom
    let stores: Stores
    /// The workload of every run; nil if the seed chooses.
    var workloadKind: WorkloadOptions.Kind?
    /// The kinds that the user has left out.
    var excludedKinds: [FaultKind] = []
    var memory = SearchMemory()
    private(set) var focus = SearchFocus.broad
    /// Whether the faults follow each other on a healthy cluster, instead of overlapping.
    private let isSequential: Bool
    /// The store's election timeout in nanoseconds, once its flags are drawn.
    private(set) var electionTimeout: Int64 = 0
    let seed: UInt64
    let attempt: Int

    /// Each attempt of a seed is independent of the others.
    init(seed: UInt64, attempt: Int, _ stores: Stores) {
        self.seed = seed
        self.attempt = attempt
        self.stores = stores
        self.random = SeededRandom(seed: ~seed &- UInt64(attempt) << 54)
        self.isSequential = self.random.chance(0.35)
        if !self.isSequential, self.random.chance(0.75) {
            self.focus = .on(self.one(of: CrashPointGroup.allCases))
        }
    }

    /// Whether a system or the user's experiment gets many short faults; true for four seeds of five.
    var isDense: Bool {
        var random = SeededRandom(seed: self.seed)
        return random.chance(0.8)
    }

    mutating func one<Value>(of values: [Value]) -> Value {
        values[self.random.below(values.count)]
    }

    mutating func time(_ milliseconds: Int64...) -> Int64 {
        self.one(of: milliseconds) * Self.millisecond
    }

    /// The name of a shipped cluster.
    mutating func cluster() -> String {
        if self.isSequential {
            return self.one(of: ["three", "three", "three", "secure", "secure", "one"])
        }
        return self.one(
            of: ["three", "three", "three", "three", "three", "five", "secure", "secure"]
                + (self.focus.group == nil ? ["netns"] : [])
                + (self.focus.needsPeers ? [] : ["one", "one", "one"])
        )
    }

    /// The experiment has no steps if the cluster allows none of the drawn faults.
    mutating func experiment(
        on cluster: ResolvedCluster,
        file: String,
        _ capabilities: Capabilities
    ) -> Experiment {
        let possible = capabilities.possibleKinds
        let kinds = self.withPrerequisites(
            self.isSequential
                ? self.sequenceKinds(among: possible) : self.denseKinds(among: possible),
            among: possible,
            on: cluster
        )
        let traits = Set(kinds.flatMap(\.traits))
        var experiment = self.blankExperiment(file: file)
        experiment.duration = Self.duration
        experiment.store = StoreChoice(cluster.storeKind)
        experiment.isAudited = true
        let fillsQuota = traits.contains(.fillsQuota)
        if cluster.data == nil, !fillsQuota, self.random.chance(0.1) {
            experiment.data = .generated(bytes: self.one(of: [1, 10]) << 20)
        }
        let isShared =
            cluster.data != nil || experiment.data != nil || fillsQuota
            || !cluster.componentNames.isEmpty
        experiment.use(self.workload(on: cluster, isShared: isShared))
        self.drawLoad(of: &experiment, on: cluster)
        experiment.flags = self.drawFlags(
            among: traits.contains(.changesVersion) ? self.stores.commonFlags : self.stores.flags
        )
        if fillsQuota, cluster.data == nil {
            // Only the fault may reach this quota.
            experiment.flags.append(.init("quota-backend-bytes", values: ["\(8 << 20)"]))
            experiment.workload.valueSize = 16
        }
        self.random = SeededRandom(seed: self.random.next() ^ self.seed)
        let nemesis =
            self.isSequential
            ? self.sequentialNemesis(of: kinds, on: cluster)
            : self.overlappingNemesis(of: kinds, for: experiment, on: cluster)
        self.schedule(&experiment, by: nemesis, for: cluster.members, of: cluster)
        if self.isSequential {
            experiment.duration = FaultSchedule(experiment.steps).end + Self.second
        }
        let changesMembers = experiment.steps.contains {
            $0.fault.requirements.contains(.store(.membership))
                || $0.fault.operation != nil && $0.fault.has(.restartsMembers)
        }
        if self.random.chance(0.15), !changesMembers { experiment.workload.changesMembers = true }
        return experiment
    }

    /// Replaces the experiment's steps by those that a nemesis draws for its duration.
    mutating func schedule(
        _ experiment: inout Experiment,
        by nemesis: Nemesis,
        for members: [ResolvedMember],
        of cluster: ResolvedCluster
    ) {
        let capabilities = cluster.capabilities(.planned, instances: experiment.instances)
        var nemesis = nemesis
        nemesis.releases = nemesis.releases ?? self.stores.releases
        nemesis.service = cluster.plannedService
        nemesis.avoidsLeader = cluster.lacks.contains(.leader)
        let schedule = nemesis.schedule(
            members: members.map(\.name),
            length: experiment.duration,
            seed: self.random.next()
        ) { [original = experiment] fault, earlier in
            fault.mayFollow(earlier) && capabilities.obstacle(to: fault, after: earlier) == nil
                && (!original.cutsOffInstance(fault) || original.toleratesCuts
                    || original.nemesis != nil)
        }
        experiment.steps = schedule.steps
        (experiment.seed, experiment.isSequential) = (self.seed, nemesis.gap != nil)
    }

    func blankExperiment(file: String) -> Experiment {
        var experiment = Experiment(name: "explore", file: "tern explore", clusterFile: file)
        experiment.seed = self.seed
        // A search has no time limits, and some bugs need an idle store.
        experiment.hasCanary = false
        return experiment
    }

    func withPrerequisites(
        _ kinds: [FaultKind],
        among possible: [FaultKind],
        on cluster: ResolvedCluster
    ) -> [FaultKind] {
        var nemesis = Nemesis(choices: [])
        nemesis.releases = self.stores.releases
        nemesis.service = cluster.plannedService
        return kinds
            + kinds.compactMap {
                nemesis.prerequisite(of: $0, among: possible, members: cluster.members.map(\.name))
            }
    }

    private mutating func drawLoad(of experiment: inout Experiment, on cluster: ResolvedCluster) {
        // Every watch records every value, and every user has a connection for each client.
        experiment.clients = self.one(
            of: experiment.expectations.watch || experiment.expectations.users || self.isSequential
                ? [4, 6] : [6, 12, 24]
        )
        // A sequence runs for longer, and its bugs are seldom races.
        let rate = self.one(of: self.isSequential ? [30, 60] : Self.rates)
        // Locks, users and a crashing single member have few successful requests.
        let hasFewSuccesses = [.users, .lock].contains(experiment.workload.kind)
        experiment.rate = max(
            rate,
            hasFewSuccesses ? (self.isSequential ? 100 : 300) : cluster.members.count == 1 ? 60 : 0
        )
        experiment.clientTimeout = self.time(300, 1_000, 8_000)
    }

    private mutating func drawFlags(among accepted: Set<String>) -> [Experiment.Flag] {
        let election = self.one(of: [300, 500, 1_000])
        self.electionTimeout = Int64(election) * Self.millisecond
        var settings = [
            ("election-timeout", "\(election)"), ("heartbeat-interval", "\(election / 10)"),
            ("strict-reconfig-check", "false"),
        ]
        for (name, values) in Self.flags {
            let value = self.one(of: values)
            if self.random.chance(0.4) || self.focus.flags.contains(name), accepted.contains(name) {
                settings.append((name, value))
            }
        }
        return settings.map { .init($0, values: [$1]) }
    }

    private mutating func workload(on cluster: ResolvedCluster, isShared: Bool) -> WorkloadOptions {
        let isAllowed = { (kind: WorkloadOptions.Kind) in !isShared || kind != .transactions }
        let kinds = WorkloadOptions.Kind.mixable.filter(isAllowed)
        var workload = WorkloadOptions(
            kind: cluster.users != nil && !isShared && self.random.chance(0.5)
                ? .users : self.one(of: self.focus.workloads.filter(isAllowed))
        )
        if let kind = self.workloadKind {
            workload.kind = kind
        } else if kinds.contains(workload.kind), self.random.chance(0.2) {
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
}

extension Capabilities {
    var possibleKinds: [FaultKind] {
        FaultKind.allCases.filter { self.obstacle(toKind: $0) == nil }
    }
}

extension Fault {
    /// False if a correct store may fail in it after these.
    fileprivate func mayFollow(_ earlier: [Fault]) -> Bool {
        // A member that joins replays the writes that filled the quota, and raises the alarm again.
        if self.has(.rejoins), earlier.contains(where: { $0.has(.fillsQuota) }) { return false }
        // A new cluster cannot start from a member with damaged files.
        return !self.has(.startsEpoch) || self.targets.isEmpty
            || !earlier.contains { $0.has(.damagesFiles) }
    }
}

extension Experiment {
    /// Whether its own schedule shows that its programs work behind the proxies, or in the namespaces, that a cut needs.
    var toleratesCuts: Bool { self.steps.map(\.fault).contains(where: self.cutsOffInstance) }
}
