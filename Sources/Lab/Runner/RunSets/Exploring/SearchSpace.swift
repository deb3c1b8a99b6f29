import Basics
import ClusterCommands
package import ClusterModel
import Clusters
package import Experiments
package import Faults
import Histories
import Launchers
import Platform
import Reports
import Verdicts
package import Workloads
import YAMLFiles

/// The experiments of a search, one for each seed.
package struct SearchSpace: Sendable {
    private typealias Draw =
        @Sendable (inout ExperimentGenerator, ResolvedCluster, _ file: String, _ damagesDisks: Bool)
        throws
        -> Experiment

    /// The number of draws for one seed, since `tern run` refuses some combinations.
    private static let attemptsMax = 50

    /// The flags and the client's settings of all runs.
    package var flags: [ServerFlag] = []
    package var settings: [ClientSetting] = []
    package var excludedKinds: [FaultKind] = []
    /// The default time to shrink a finding, in nanoseconds.
    package private(set) var shrinkTime: Int64 = 120_000_000_000
    let cluster: String?
    private(set) var storeName = ""
    /// Whether ternd runs because this machine has no etcd.
    private(set) var substitutesStore = false
    private(set) var promises: Promises?
    /// The programs of the user's experiment.
    private(set) var programs: [Program] = []
    /// The assignment of the variable that selected etcd, with a space after it.
    private(set) var environment: String?
    /// The kinds of fault that its clusters support.
    private(set) var faultKinds: [FaultKind] = []
    /// The sentences for its report.
    private(set) var notes: [String] = []
    /// The reason why its runs take turns by default; nil if they do not.
    private(set) var obstacleToJobs: String?
    /// The user's experiment, if only its schedule is drawn.
    private var base: RunPlan.Options?
    private let store: StoreChoice?
    private var isSystem = false
    private var damagesDisks = false
    private let workload: WorkloadOptions.Kind?
    private let upgradeTargets: [String]
    private var stores = ExperimentGenerator.Stores()
    private var drawsKind: @Sendable (FaultKind, _ damagesDisks: Bool) -> Bool = { _, _ in true }
    private var draw: Draw = { generator, cluster, file, _ in
        generator.experiment(on: cluster, file: file, cluster.capabilities(.planned))
    }

    /// Without `cluster`, each seed chooses a shipped one.
    ///
    /// `upgradeTargets` are releases or executables to which the members can move.
    package init(
        cluster: String?,
        store: StoreChoice?,
        upgradeTargets: [String] = [],
        workload: WorkloadOptions.Kind? = nil
    ) throws {
        guard workload != .own else {
            throw UnfitExperiment(
                description:
                    "an experiment names the programs of your own workload; use tern explore FILE"
            )
        }
        self.cluster = cluster
        self.store = store
        self.workload = workload
        self.upgradeTargets = upgradeTargets
        let (file, resolved) = try self.resolve(cluster ?? "one")
        guard store == nil || !resolved.storeMembers.isEmpty else {
            throw UnfitExperiment(
                description: "no member of this cluster runs etcd or ternd; remove --store"
            )
        }
        self.isSystem = resolved.system != nil
        self.substitutesStore = try store == nil && ClusterSpec.load(file).substitutesStore()
        if let promises = resolved.promises, !resolved.usesSystemd {
            try self.prepare(for: promises, of: resolved)
        } else if resolved.hasBuiltInStore, !resolved.usesSystemd {
            try self.prepareStores(of: resolved)
        } else {
            throw UnfitExperiment(
                description: "a search needs etcd, ternd or a system, with the launcher process"
            )
        }
        // Between them, these shipped clusters support every kind that any of them does.
        let names = cluster.map { [$0] } ?? ["secure", "netns"]
        self.faultKinds = try names.flatMap {
            try self.resolve($0).cluster.capabilities(.planned).possibleKinds
        }.distinct
    }

    /// The user's experiment with a new schedule for each seed.
    package init(schedulesOf options: RunPlan.Options) throws {
        guard !ExperimentCatalog.isCluster(options.argument) else {
            throw UnfitExperiment(
                description:
                    "\(options.argument) is a cluster, not an experiment; use tern explore --cluster \(options.argument)"
            )
        }
        var adapted = options
        var (experiment, spec) = try adapted.experimentAndCluster()
        // Each run finds that out again, and says so.
        if adapted.substitutesStore { experiment.store = nil }
        // The store that an experiment names is only a default, which such a cluster does not need.
        if !spec.hasStore { experiment.store = options.store }
        guard experiment.disturbance != .assessment else {
            throw UnfitExperiment(
                description: "an assessment has its own schedule; use tern explore --cluster FILE"
            )
        }
        guard experiment.expectations.percentiles.isEmpty else {
            throw UnfitExperiment(
                description:
                    "a search cannot check limits on percentiles, because its runs differ; remove them"
            )
        }
        try adapted.checkFiles()
        try self.init(cluster: experiment.clusterFile, store: experiment.store)
        self.base = options
        self.programs = experiment.programs
        if !experiment.programs.isEmpty, experiment.nemesis == nil, !experiment.toleratesCuts {
            self.notes.append(
                "No instance was cut off from the members. To allow that, add a step such as isolate \(experiment.instances[0]) to the experiment."
            )
        }
        if experiment.measuresTimes {
            self.obstacleToJobs = "the experiment limits times or failed requests"
        } else if !experiment.programs.isEmpty,
            try self.resolve(experiment.clusterFile).cluster.links != .netns
        {
            self.obstacleToJobs = "the programs of two runs could need the same port"
        }
        // The experiment's expectations replace the promises.
        self.promises = nil
        let resolved = try self.resolve(experiment.clusterFile).cluster
        self.drawsKind = { [experiment] in
            ExperimentGenerator.draws($0, for: experiment, on: resolved, damagesDisks: $1)
        }
        self.draw = { [experiment] generator, cluster, _, damagesDisks in
            generator.rescheduled(experiment, on: cluster, damagesDisks: damagesDisks)
        }
    }

    private mutating func prepare(for promises: Promises, of cluster: ResolvedCluster) throws {
        try cluster.checkIsLaunchable()
        guard self.upgradeTargets.isEmpty else { throw UnfitExperiment.upgradeByCommand }
        _ = try promises.checkedWorkloads()
        if let name = self.workload?.rawValue, !promises.workloads.contains(name) {
            throw UnfitExperiment(
                description: "--workload \(name) needs \(name) in system.promises.workloads"
            )
        }
        self.storeName = cluster.subjectName
        self.promises = promises
        self.drawsKind = { ExperimentGenerator.draws($0, for: nil, on: cluster, damagesDisks: $1) }
        self.draw = { generator, cluster, file, damagesDisks in
            try generator.experiment(
                on: cluster,
                file: file,
                against: promises,
                damagesDisks: damagesDisks
            )
        }
        // Each try waits for a failover, and repeats its final reads after a loss.
        self.shrinkTime *= 2
    }

    private mutating func prepareStores(of resolved: ResolvedCluster) throws {
        try resolved.checkIsLaunchable()
        let targets = try self.upgradeTargets.map { try MemberStore.find(upgradeTarget: $0) }
        let reportedTargets = targets.filter { !resolved.stores.contains($0) }.map { target in
            // After an upgrade, the cluster's version decides which release ternd emulates.
            var target = target
            if target.kind.has(.emulatesOlderVersions) { target.version = nil }
            return target
        }
        self.storeName = ClusterText.stores(resolved.reportedStores + reportedTargets)
        if let path = Environment.get("TERN_ETCD"),
            resolved.stores.contains(where: { $0.kind.has(.etcdRelease) })
        {
            self.environment = "TERN_ETCD=\(ShellWord.quoted(Self.anchored(path))) "
        }
        // The plan of versions assumes that all members start on one release.
        if resolved.stores.count == 1 {
            self.stores.releases = (resolved.stores + targets).map(PlannedRelease.init)
            if let index = self.stores.releases.firstUnreachable {
                throw UnfitExperiment(
                    description:
                        "no run could go from \(ClusterText.stores(resolved.stores)) to \(ClusterText.stores([targets[index - 1]])): an upgrade needs an --upgrade-to for each minor release on the way, and a downgrade starts from 3.6 or later"
                )
            }
        } else if !targets.isEmpty {
            throw UnfitExperiment(
                description: "--upgrade-to needs a cluster whose members all run the same store"
            )
        }
        func flags(acceptedBy stores: [MemberStore]) throws -> Set<String> {
            try Set(
                ExperimentGenerator.flags.filter { name, values in
                    var member = resolved.members[0]
                    member.extraFlags = [ServerFlag(name, values[0])]
                    return try stores.allSatisfy { try $0.objection(to: member) == nil }
                }.map(\.key)
            )
        }
        self.stores.flags = try flags(acceptedBy: resolved.stores)
        self.stores.commonFlags = try flags(acceptedBy: targets).intersection(self.stores.flags)
    }

    /// Lets the members of a system return on damaged, empty and old disks.
    package mutating func allowDiskDamage() throws {
        guard self.isSystem else {
            throw UnfitExperiment(
                description:
                    "--damage-disks applies only to a system, not to etcd or ternd; remove it"
            )
        }
        self.damagesDisks = true
    }

    /// The supported kinds that it would draw only if an option or the experiment asked for them.
    package var unrequestedKinds: [FaultKind] {
        self.faultKinds.filter { !self.drawsKind($0, self.damagesDisks) }
    }

    /// Whether its draws depend on what the earlier runs have shown.
    var learns: Bool { self.base != nil || self.promises != nil }

    /// Writes the first draw of a seed that `tern run` accepts, and returns the file's path.
    package func writeExperiment(
        seed: UInt64,
        to path: String,
        memory: SearchMemory = SearchMemory()
    ) throws -> String {
        var refusal: any Error = UnfitExperiment(
            description: "the cluster and the options allow no fault"
        )
        for attempt in 0..<Self.attemptsMax {
            var generator = ExperimentGenerator(seed: seed, attempt: attempt, self.stores)
            generator.workloadKind = self.workload
            generator.excludedKinds = self.excludedKinds
            generator.memory = memory
            let drawn = generator.cluster()
            let (file, cluster) = try self.resolve(self.cluster ?? drawn)
            var experiment = try self.draw(&generator, cluster, file, self.damagesDisks)
            experiment.override(flags: self.flags, settings: self.settings)
            experiment.store = self.store ?? experiment.store
            let kinds = Set(experiment.steps.map(\.fault.kind))
            guard !kinds.isEmpty, kinds.isDisjoint(with: self.excludedKinds) else { continue }
            do {
                let file = try experiment.writeMovable(to: path)
                try RunPlan.Options(argument: file).checkFiles()
                return file
            } catch { refusal = error }
        }
        throw refusal
    }

    /// What decides the experiment of a seed, without the path of the cluster file, which may differ by machine.
    func settingsByName() throws -> [String: String] {
        var settings = ["lab": Release.text, "store": self.storeName]
        let options = self.options(upgradingTo: self.upgradeTargets)
        if !options.isEmpty { settings["options"] = ShellWord.line(options) }
        settings["checksum of the cluster file"] = try self.cluster.map {
            try Self.checksum(of: RunPlan.clusterFile($0))
        }
        settings["checksum of the experiment"] = try self.base.map {
            try Self.checksum(of: ExperimentCatalog.path(of: $0.argument))
        }
        if !self.programArguments.isEmpty {
            settings["program"] = ShellWord.line(self.programArguments)
        }
        return settings
    }

    private static func checksum(of file: String) throws -> String {
        let lines = try Files.readText(file).split(whereSeparator: \.isNewline)
        return String(lines.joined(separator: "\n").stableHash, radix: 16)
    }

    /// The command that repeats it from any directory, with these further options.
    package func command(adding more: [String]) -> String {
        let cluster = self.base == nil ? self.cluster : self.base?.cluster
        var words = ["tern", "explore"]
        if let base = self.base { words.append(Self.anchored(base.argument)) }
        if let cluster { words += ["--cluster", Self.anchored(cluster)] }
        words += self.options(
            upgradingTo: self.upgradeTargets.map { $0.contains("/") ? Self.anchored($0) : $0 }
        )
        let line = (self.environment ?? "") + ShellWord.line(words + more + self.programArguments)
        // Any word of the user's program may be a relative path.
        guard self.base?.programCommand.isEmpty == false,
            let directory = try? Files.workingDirectory()
        else { return line }
        return "cd \(ShellWord.quoted(directory)) && \(line)"
    }

    /// The absolute path of a file, and any other word as it is.
    private static func anchored(_ word: String) -> String {
        Files.isFile(word) ? (try? Files.absolute(word)) ?? word : word
    }

    private var programArguments: [String] {
        self.base.map { $0.programOptions + $0.programCommand } ?? []
    }

    private func options(upgradingTo targets: [String]) -> [String] {
        var words: [String] = []
        if let store = self.store { words += ["--store", "\(store)"] }
        if let workload = self.workload { words += ["--workload", workload.rawValue] }
        for target in targets { words += ["--upgrade-to", target] }
        for flag in self.flags { words += ["--flag", "\(flag.name)=\(flag.value)"] }
        for setting in self.settings { words += ["--setting", "\(setting)"] }
        for kind in self.excludedKinds { words += ["--exclude", kind.rawValue] }
        if self.damagesDisks { words.append("--damage-disks") }
        return words
    }

    private func resolve(_ name: String) throws -> (file: String, cluster: ResolvedCluster) {
        let file = try RunPlan.clusterFile(name)
        let written = try ClusterSpec.load(file)
        return (
            file,
            try (self.store.map(written.running) ?? written.onStoreAtHand()).withoutData().resolve()
        )
    }
}

extension PlannedRelease {
    fileprivate init(_ store: MemberStore) {
        self.init(
            store: store.kind.rawValue,
            binary: store.kind.has(.etcdRelease) ? store.binary : nil,
            minor: MinorVersion(store.version)?.minor ?? 0,
            emulatesVersions: store.kind.has(.emulatesOlderVersions)
        )
    }
}
