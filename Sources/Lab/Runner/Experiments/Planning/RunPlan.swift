import Verdicts
import YAMLFiles
import Launchers
import Supervision
import Basics
package import ClusterModel
package import Clusters
package import Faults
package import Histories
import Platform
import Workloads

/// A run with nothing left to decide: its directory is made and says what will happen.
package final class RunPlan: Sendable {
    package struct Options: Sendable {
        /// The experiment as the user named it.
        package var argument: String
        /// The seed that wins over the file's.
        package var seed: UInt64?
        /// The duration that wins over the file's, in nanoseconds.
        package var duration: Int64?
        /// The run's directory; nil for a fresh one among the working directory's runs.
        package var directory: String?
        /// Whether the members' data is kept although nothing is wrong.
        package var keepsData: Bool
        /// The cluster that wins over the experiment's: a file, or the name of a shipped one.
        package var cluster: String?
        /// The kind of store that wins over the cluster file's.
        package var store: StoreChoice?
        /// Whether `store` is ternd only because this machine has no etcd; `experimentAndCluster` sets both.
        package fileprivate(set) var substitutesStore = false
        /// The `tern` that supervises; this process's own file when nil.
        package var executable: String?
        /// Whether the experiment's schedule or nemesis is ignored.
        package var dropsFaults = false
        /// Whether faults that cannot work on the cluster are left out, instead of refusing the run.
        package var skipsUnsupported = false
        /// The launcher that wins over the cluster file's.
        package var launcher: Launcher?
        /// The store flags that override the files.
        package var flags: [ServerFlag] = []
        /// The settings of a system's client that override the files.
        package var settings: [ClientSetting] = []
        /// The health check of the control plane's endpoint that overrides the files.
        package var endpointCheck: ControlPlaneEndpoint.Check?
        /// The initial data and the timeout in nanoseconds that override the files.
        package var data: InitialData?
        package var clientTimeout: Int64?
        /// The release or executable that an assessment upgrades to.
        package var upgradeTarget: String?
        /// The command, the number of instances and the wait that override the experiment's program.
        package var program: [String] = []
        package var instances: Int?
        package var wait: Int64?
        /// The text in the program's output for which the faults wait.
        package var ready: String?
        /// Whether the program is meant to run until the lab stops it.
        package var isService = false
        /// The key or prefix of the program's election, which overrides the experiment's.
        package var election: String?
        /// Whether a set checks the percentiles instead of this run.
        package var dropsPercentiles = false
        /// Whether the runs of a set may inject faults into an installed cluster.
        package var hasConsent = false
        /// The most bytes to write into a cluster that already runs.
        package var writeBudget: Int?
        /// The version of the store on other hosts, as a survey found it.
        package var storeVersion: String?

        package init(
            argument: String,
            seed: UInt64? = nil,
            duration: Int64? = nil,
            directory: String? = nil,
            keepsData: Bool = false,
            cluster: String? = nil,
            store: StoreChoice? = nil,
            executable: String? = nil
        ) {
            self.argument = argument
            self.seed = seed
            self.duration = duration
            self.directory = directory
            self.keepsData = keepsData
            self.cluster = cluster
            self.store = store
            self.executable = executable
        }
    }

    /// The experiment, with what the command line changed.
    package let experiment: Experiment
    package let options: Options
    package let seed: UInt64
    package let script: RunScript
    package let cluster: ResolvedCluster
    /// The cluster's ports, held as long as this plan lives; nil when its file names them all.
    package let reservation: PortReservation?
    package let directory: RunDirectory
    /// The store flags, for the history's header.
    package let settings: [LabEvent.Field]
    /// The text of the cluster file at the start of an assessment; nil for other runs.
    let assessedText: String?

    /// Reads and resolves everything, and makes the run's directory.
    package init(_ options: Options) throws {
        var options = options
        var (experiment, written) = try options.experimentAndCluster()
        let seed = options.seed(for: experiment)
        // A run needs an empty store, and the cluster file's directories may hold a user's data.
        let spec = try experiment.applyingFlags(to: written, seed: seed).withoutData()
        self.options = options
        self.settings =
            spec.headerFields
            + HeaderKey.fields([.substituteStore: options.substitutesStore ? "yes" : nil])
        self.seed = seed
        var resolution = ResolutionOptions()
        resolution.runID = String(UInt32.random(in: 0x10_0000...0xFF_FFFF), radix: 16)
        resolution.reservation = try spec.reservePorts(resolution)
        // Whatever is wrong shows here, before a directory is made for a run that cannot be.
        let draft = try spec.resolve(resolution)
        self.script = try experiment.script(
            on: draft,
            .planned,
            seed: seed,
            skipsUnsupported: options.skipsUnsupported
        )
        self.experiment = experiment
        self.assessedText =
            self.script.assessed.isEmpty ? nil : try StrictYAML.text(ofFile: experiment.clusterFile)
        try Self.checkRestores(in: self.script.schedule, on: draft)
        try Self.checkTargets(in: self.script, on: draft)
        try draft.checkIsLaunchable()
        try draft.checkPortsAreFree()
        let directory = try RunDirectory.create(told: options.directory, name: experiment.name)
        resolution.stateDirectory = directory.path
        self.reservation = resolution.reservation
        self.directory = directory
        var cluster = try spec.resolve(resolution)
        cluster.version = cluster.version ?? options.storeVersion
        cluster.interceptDisks(for: self.script.schedule.steps.map(\.fault))
        // Intercepted writes double the time of a defragmentation, and only an assessment's last step needs them.
        if cluster.diskInterception == .writes, self.script.assessesRestore {
            cluster.defersWriteInterception = true
        }
        self.cluster = cluster
    }

    fileprivate static func checkTargets(in script: RunScript, on cluster: ResolvedCluster) throws {
        // An assessment reports the steps that it cannot start.
        guard script.assessed.isEmpty else { return }
        let problem = script.schedule.targetProblem(
            members: cluster.replicas.map(\.name),
            others: cluster.members.count - cluster.replicas.count,
            zones: cluster.memberZones
        )
        if let problem { throw UnfitExperiment(description: problem) }
    }

    /// Refuses a `restore @latest` that precedes the first backup of a new cluster.
    fileprivate static func checkRestores(
        in schedule: FaultSchedule,
        on cluster: ResolvedCluster
    ) throws {
        guard let delay = cluster.backups?.firstDelay else { return }
        let backups = schedule.steps.filter { $0.fault.backupFile == Fault.latestBackup }
        for step in schedule.steps where step.fault.restoredFile == Fault.latestBackup {
            let followsBackup = backups.contains { $0.at <= step.at }
            if followsBackup || step.at >= delay.nanoseconds { continue }
            throw UnfitExperiment(
                description:
                    "\(step): a run restores only a new cluster, which takes its first backup after \(SpanText.print(delay.nanoseconds));"
                    + " restore later, or add \"backup @latest\" at an earlier time"
            )
        }
    }

    package var schedule: FaultSchedule { self.script.schedule }

    package static func clusterFile(_ word: String) throws -> String {
        if Files.isFile(word) { return word }
        guard !ShippedFiles.isPath(word) else {
            throw UnfitExperiment(description: "there is no file \(word)")
        }
        if let file = ShippedFiles.file(word) { return file }
        if (try? ClusterCatalog().names().contains(word)) == true {
            throw UnfitExperiment(
                description:
                    "a run starts its own copy of cluster \(word): give its file, and its data with tern backup FILE and --data FILE"
            )
        }
        let hint = Suggestion.clause(for: word, in: ShippedFiles.names())
        throw UnfitExperiment(
            description: "\"\(word)\" is neither a file nor a shipped cluster\(hint)"
        )
    }

    /// What can be told of the schedule before it begins.
    package var warnings: [String] {
        self.options.storeWarnings
            + self.experiment.warnings(about: self.schedule, on: self.cluster)
    }

    /// The command that repeats this run.
    package var command: String { self.options.command(seed: self.seed) }

}

extension RunPlan.Options {
    package func experiment() throws -> Experiment {
        var experiment = try Experiment.load(
            ExperimentCatalog.path(of: self.argument),
            clusterFile: self.cluster.map(RunPlan.clusterFile),
            duration: self.duration,
            dropsFaults: self.dropsFaults
        )
        try experiment.checkVariables()
        experiment.override(flags: self.flags, settings: self.settings)
        if self.dropsPercentiles || self.dropsFaults { experiment.expectations.percentiles = [] }
        experiment.endpointCheck = self.endpointCheck ?? experiment.endpointCheck
        experiment.data = self.data ?? experiment.data
        experiment.clientTimeout = self.clientTimeout ?? experiment.clientTimeout
        if let target = self.upgradeTarget {
            guard experiment.disturbance == .assessment else {
                throw UnfitExperiment(
                    description:
                        "--upgrade-to needs an assessment, as in tern run assess --upgrade-to \(target)"
                )
            }
            experiment.upgradeTarget = try MemberStore.find(upgradeTarget: target)
        }
        try experiment.adaptToPrograms(self)
        return experiment
    }

    /// Checks the experiment against its cluster file, without asking any host.
    ///
    /// - Returns: Warnings about its schedule, and the steps that its nemesis draws with the seed.
    @discardableResult
    package func checkFiles() throws -> (warnings: [String], drawn: [ScheduledFault], seed: UInt64)
    {
        var options = self
        var (experiment, written) = try options.experimentAndCluster()
        let seed = options.seed(for: experiment)
        let cluster = try experiment.applyingFlags(to: written, seed: seed).withoutData().resolve()
        let script = try experiment.script(
            on: cluster,
            .planned,
            seed: seed,
            skipsUnsupported: self.skipsUnsupported
        )
        if !self.skipsUnsupported { try experiment.checkNemesis(on: cluster) }
        try RunPlan.checkRestores(in: script.schedule, on: cluster)
        try RunPlan.checkTargets(in: script, on: cluster)
        try cluster.checkIsLaunchable()
        return (
            options.storeWarnings + experiment.warnings(about: script.schedule, on: cluster),
            experiment.nemesis == nil ? [] : script.schedule.steps, seed
        )
    }

    fileprivate var storeWarnings: [String] {
        self.substitutesStore ? [Caveat.substituteStore.sentence] : []
    }

    /// The experiment and its cluster, with the command line applied to both.
    package mutating func experimentAndCluster() throws -> (Experiment, ClusterSpec) {
        var experiment = try self.experiment()
        let written = try ClusterSpec.load(experiment.clusterFile).launched(by: self.launcher)
            .starting(with: experiment.data)
        // As if it had been told, so that the run is repeated on this store where etcd is, too.
        let atHand = written.onStoreAtHand().store.kind
        if self.store == nil, experiment.store == nil, atHand != written.store.kind {
            self.store = StoreChoice(atHand)
            self.substitutesStore = written.substitutesStore()
        }
        // The store of an experiment must not silently replace the one that a profile is to test.
        experiment.store =
            self.store
            ?? (self.cluster != nil && written.store.kind.has(.userProgram)
                ? nil : experiment.store)
        var spec = experiment.store.map { written.running($0) } ?? written
        try experiment.applyEndpointCheck(to: &spec)
        if experiment.disturbance == .assessment, let promises = spec.system?.resolvedPromises {
            try experiment.fitAssessment(to: promises, keepsDuration: self.duration != nil)
        }
        try experiment.adapt(to: spec.system)
        if spec.store.profile?.lacks.contains(.emptyStart) == true {
            _ = try experiment.shareStore("on a store with keys of its own")
        }
        if let keys = experiment.otherKeys(data: spec.data, kubernetes: spec.kubernetes) {
            experiment.notes = try experiment.shareStore("with \(keys)")
        }
        if var nemesis = experiment.nemesis {
            nemesis.avoidsLeader = spec.lacksLeader
            nemesis.service = spec.plannedService
            nemesis.dependencies = spec.serviceNames
            experiment.disturbance = .nemesis(nemesis)
        }
        return (experiment, spec)
    }

    /// A random seed is below 2^53, so that every JSON reader keeps it exactly.
    package func seed(for experiment: Experiment) -> UInt64 {
        self.seed ?? experiment.seed ?? UInt64.random(in: 0..<(1 << 53))
    }

    /// The command that repeats a run with these options.
    package func command(seed: UInt64, adding more: [String] = []) -> String {
        (["tern"] + self.arguments(seed: seed, adding: more)).map(ShellWord.quoted).joined(
            separator: " "
        )
    }

    package func arguments(seed: UInt64?, adding more: [String] = []) -> [String] {
        var words = ["run", self.argument]
        if let seed { words += ["--seed", "\(seed)"] }
        if let duration = self.duration { words += ["--duration", SpanText.print(duration)] }
        if let cluster = self.cluster { words += ["--cluster", cluster] }
        if let store = self.store { words += ["--store", "\(store)"] }
        if let launcher = self.launcher { words += ["--launcher", launcher.rawValue] }
        if let data = self.data { words += ["--data", data.argument] }
        if let timeout = self.clientTimeout {
            words += ["--client-timeout", SpanText.print(timeout)]
        }
        if let target = self.upgradeTarget { words += ["--upgrade-to", target] }
        if self.dropsFaults { words.append("--no-faults") }
        if self.skipsUnsupported { words.append("--skip-unsupported") }
        for flag in self.flags { words += ["--flag", "\(flag.name)=\(flag.value)"] }
        for setting in self.settings { words += ["--setting", "\(setting)"] }
        if let check = self.endpointCheck { words += ["--endpoint-check", check.rawValue] }
        words += self.programOptions
        if let budget = self.writeBudget { words += ["--write-budget", "\(budget)"] }
        return words + more + self.programCommand
    }

    package var programOptions: [String] {
        var words: [String] = []
        if let instances = self.instances { words += ["--instances", "\(instances)"] }
        if let ready = self.ready { words += ["--ready", ready] }
        if let wait = self.wait { words += ["--wait", SpanText.print(wait)] }
        if self.isService { words.append("--service") }
        if let election = self.election { words += ["--election", election] }
        return words
    }

    package var programCommand: [String] { self.program.isEmpty ? [] : ["--"] + self.program }
}

extension Experiment {
    fileprivate func warnings(
        about schedule: FaultSchedule,
        on cluster: ResolvedCluster
    ) -> [String] {
        var warnings =
            cluster.differences.map(\.sentence)
            + [cluster.probeObstacle, self.remarkOnFlags(on: cluster)].compactMap(\.self)
            + (cluster.hasEtcdAPI && cluster.hasQuorums
                ? ScheduleForecast(schedule, of: self, on: cluster).sentences : [])
        if !self.isSequential,
            let step = schedule.steps.first(where: { $0.end ?? 0 > self.duration })
        {
            warnings.append(
                "\"\(step)\" is cut short by the end of the load at \(SpanText.print(self.duration))"
            )
        }
        let election = cluster.electionTimeout.nanoseconds
        if election > 1_000_000_000, !self.isSequential,
            let step = self.steps.first(where: {
                $0.fault.targets == [.leader] && !$0.fault.has(.handsOver)
                    && $0.duration ?? .max < 2 * election
            })
        {
            warnings.append(
                "\"\(step)\" may end before an election, which takes up to \(SpanText.print(2 * election)); tern run assess fits its timing to the cluster"
            )
        }
        return warnings
    }
}

extension ScheduleForecast {
    fileprivate init(
        _ schedule: FaultSchedule,
        of experiment: Experiment,
        on cluster: ResolvedCluster
    ) {
        let capabilities = cluster.capabilities(.planned, instances: experiment.instances)
        self.init(
            FaultSchedule(
                schedule.steps.filter { !$0.fault.targets.contains(where: capabilities.isService) }
            ),
            members: cluster.members.map(\.name),
            zones: cluster.memberZones,
            restarts: { cluster.systemd.restart.applies(to: .signaled($0)) }
        )
        // What may be left out is no news.
        self.impossible.removeAll { $0.step.isOptional }
    }
}
