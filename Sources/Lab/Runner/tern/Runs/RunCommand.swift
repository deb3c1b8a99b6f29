import LabEvents
import Experiments
import Histories
import RunSets
import ArgumentParser
import Board
import ClusterCommands
import ClusterModel
import Faults
import Platform
import Reports
import Runs
import Timelines

struct RunCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "run",
        abstract: "Run an experiment and print its verdict.",
        usage: "tern run <experiment> [<options>] [-- <command> ...]",
        discussion: """
            Starts the experiment's cluster, injects faults under load, and checks the history \
            against the expectations. With --endpoints, it loads and checks a cluster that already \
            runs, under a fresh key prefix that it deletes afterwards. It does the same, with faults, \
            on a cluster whose units are installed.

            Exits with 0 for Holds, 1 for Violated, 2 for Inconclusive, 3 if the lab failed, and \
            130 if interrupted. Ctrl-C ends the load and judges what was recorded.
            """,
        example: "tern run demo --cluster five --seed 7"
    )

    @Argument(
        help: "Experiment file, or the name of a shipped experiment such as demo.",
        completion: .file(extensions: ["yaml"])
    )
    var experiment: String

    @Option(
        help: ArgumentHelp(
            "Seed for all random choices. By default, a random seed is chosen and printed.",
            valueName: "number"
        )
    )
    var seed: UInt64?

    @Option(
        help: "Duration of the workload, such as 30s. Overrides the experiment file.",
        transform: { try SpanText.parse($0) }
    )
    var duration: Int64?

    @Option(
        name: .shortAndLong,
        help:
            "Cluster file, or the name of one in clusters/. Overrides the experiment file.",
        completion: .file(extensions: ["yaml", "yml"])
    )
    var cluster: String?

    @Option(
        help:
            "Store to run: etcd, a release such as etcd@3.5.24, or tern for ternd. Overrides the cluster file."
    )
    var store: StoreChoice?

    @Option(
        name: .customLong("flag"),
        parsing: .unconditionalSingleValue,
        help: ArgumentHelp(
            "Store flag for every member, or for a system's first service; SERVICE:NAME=VALUE names another. Overrides both files. Repeatable.",
            valueName: "name=value"
        ),
        transform: { try ServerFlag(parsing: $0) }
    )
    var flags: [ServerFlag] = []

    @Option(
        name: .customLong("setting"),
        help: ArgumentHelp(
            "Setting of a system's client. Overrides both files. Repeatable.",
            valueName: "name=value"
        ),
        transform: { try ClientSetting(parsing: $0) }
    )
    var settings: [ClientSetting] = []

    @Option(
        help: ArgumentHelp(
            "Health check of the Kubernetes endpoint: tcp, livez, healthz or readyz. Overrides both files.",
            valueName: "check"
        ),
        transform: { try ControlPlaneEndpoint.Check(parsing: $0) }
    )
    var endpointCheck: ControlPlaneEndpoint.Check?

    @OptionGroup var initial: DataOption

    @Option(
        help: ArgumentHelp(
            "Timeout of the clients' requests. Overrides the experiment file.",
            valueName: "time"
        ),
        transform: { try SpanText.parse($0) }
    )
    var clientTimeout: Int64?

    @Option(
        help: ArgumentHelp(
            "For an assessment, the release to upgrade to and back from: a version such as 3.6.14, an executable, or tern.",
            valueName: "release"
        )
    )
    var upgradeTo: String?

    @OptionGroup var launcher: LauncherOption
    @OptionGroup var consent: ConsentOption

    @Option(help: "Run directory. By default, a new directory in .tern/runs.")
    var out: String?

    @Flag(help: "Keep the members' data even if the verdict is Holds.")
    var keep = false

    @Flag(help: "Ignore the experiment's schedule or nemesis.")
    var noFaults = false

    @Flag(help: "Leave out the faults that cannot work on this cluster, and list them.")
    var skipUnsupported = false

    @Flag(help: "Check the experiment, print the steps that its nemesis draws, and start nothing.")
    var dryRun = false

    @Flag(help: "Serve a live web page of the run, as tern board does, and print its URL.")
    var board = false

    @Option(help: ArgumentHelp("Port of the board. By default, a free one.", valueName: "number"))
    var boardPort: UInt16?

    @Flag(help: "Let the board listen on 0.0.0.0, so that a container can publish its port.")
    var boardAllInterfaces = false

    @Flag(name: .shortAndLong, help: "Print all figures, and all evidence of a violation.")
    var verbose = false

    @OptionGroup var options: OutputOptions

    @OptionGroup(title: "For a set of runs") var set: SetOptions
    @OptionGroup(title: "For your own program") var program: ProgramOptions
    @OptionGroup(title: "For a running cluster") var existing: EndpointOptions

    func validate() throws {
        let given: KeyValuePairs = [
            "--store": self.store != nil, "--keep": self.keep, "--repeat": self.set.rounds != nil,
            "--vary": !self.set.vary.isEmpty, "--until-violation": self.set.untilViolation,
            "--board": self.board, "--dry-run": self.dryRun, "--upgrade-to": self.upgradeTo != nil,
            "--endpoint-check": self.endpointCheck != nil,
        ]
        if self.board, self.set.isSet {
            throw ValidationError(
                "--board shows one run, and cannot be combined with a set of runs"
            )
        }
        if self.dryRun, !self.set.vary.isEmpty {
            throw ValidationError("--dry-run checks one variant; remove --vary")
        }
        if self.clientTimeout == 0 {
            throw ValidationError("--client-timeout must be greater than zero")
        }
        if self.boardPort != nil, !self.board {
            throw ValidationError("--board-port needs --board")
        }
        if self.boardAllInterfaces, !self.board {
            throw ValidationError("--board-all-interfaces needs --board")
        }
        if !self.existing.endpoints.isEmpty, let option = given.first(where: \.value) {
            throw ValidationError("\(option.key) cannot be combined with --endpoints")
        }
    }

    private func boardSocket(enterNetwork: () throws -> Void) throws -> BoardSocket? {
        guard self.board else { return nil }
        let address = BoardAddress(port: self.boardPort, hasAllInterfaces: self.boardAllInterfaces)
        let socket = try BoardSocket(on: address, enterNetwork: enterNetwork)
        if let sentence = address.note(flag: "--board-all-interfaces") { note(sentence) }
        return socket
    }

    func run() async throws {
        var options = RunPlan.Options(
            argument: self.experiment,
            seed: self.seed,
            duration: self.duration,
            directory: self.out,
            keepsData: self.keep,
            cluster: self.cluster,
            store: self.store
        )
        options.dropsFaults = self.noFaults
        options.skipsUnsupported = self.skipUnsupported
        options.launcher = self.launcher.launcher
        options.flags = self.flags
        options.settings = self.settings
        options.endpointCheck = self.endpointCheck
        options.data = self.initial.data
        options.clientTimeout = self.clientTimeout
        options.upgradeTarget = self.upgradeTo
        self.program.apply(to: &options)
        options.dropsPercentiles = self.set.noPercentiles
        options.writeBudget = self.existing.writeBudget
        options.hasConsent = self.consent.yes
        if self.dryRun { return try self.check(options) }
        let experiment = try options.experiment()
        if self.set.isSet || experiment.isLong { warnOfDebugBuild() }
        guard self.set.isSet else { return try await self.runOnce(options) }
        try await self.options.run(
            SetRunner(
                options,
                rounds: self.set.rounds,
                variations: self.set.vary,
                untilViolation: self.set.untilViolation,
                jobs: self.set.jobs.count
            )
        )
    }

    private func check(_ options: RunPlan.Options) throws {
        let (warnings, drawn, seed) = try options.checkFiles()
        let steps = drawn.map(\.description)
        var lines = steps.isEmpty ? [] : ["seed \(seed) draws:"] + steps.map { "  \($0)" }
        lines += warnings.map { "warning: \($0)" }
        lines.append("\(self.experiment) can start; nothing was run")
        var document = ["warnings": warnings]
        if !steps.isEmpty { document["steps"] = steps }
        print(try self.options.show(document, as: lines.joined(separator: "\n")))
    }

    private func runOnce(_ options: RunPlan.Options) async throws {
        var options = options
        let settings = try self.existing.settings()
        let units = settings == nil || self.cluster != nil ? try await options.surveyHosts() : nil
        if settings != nil, units == nil, self.cluster != nil || options.launcher != nil {
            throw ValidationError(
                "with --endpoints, --cluster must describe installed units; name them with the member key unit"
            )
        }
        if settings != nil || units != nil {
            guard self.flags.isEmpty else {
                throw ValidationError("--flag cannot change a cluster that already runs")
            }
            guard !self.board else {
                throw ValidationError("--board needs a cluster that the run starts; use tern board")
            }
            // This run outlives a closed pipe, because it has keys to delete.
            let run = try await ExistingClusterRun(
                options,
                settings,
                units: units,
                consent: self.consent.value
            )
            try await self.finish(in: run.directory) { try await run.run() }
        }
        guard self.existing.writeBudget == nil else {
            throw ValidationError("--write-budget requires --endpoints or an installed cluster")
        }
        let socket = try self.boardSocket(enterNetwork: options.enterNetwork)
        try options.enterNetwork()
        let plan = try RunPlan(options)
        Readers.endWhenGone()
        let run = try ExperimentRun(plan)
        try await self.finish(in: plan.directory) {
            guard let socket else { return try await run.run() }
            return try await run.run(boardOn: socket)
        }
    }

    private func finish(
        in directory: RunDirectory,
        _ run: @escaping @Sendable () async throws -> RunReport
    ) async throws -> Never {
        let report = try await Interruption.whileWatching {
            try await run()
        } judge: {
            // A signal can also come before the load, or after the run's end.
            guard Files.isFile(directory.history) else { return false }
            let report = try RunFiles(path: directory.path).report()
            guard report.timeline.start(of: .load) != nil else { return false }
            guard report.status != .holds else {
                note("the run had already ended; see \(Screen.shortened(path: directory.report))")
                return false
            }
            try report.write(to: directory)
            self.show(report, in: directory)
            return true
        }
        self.show(report, in: directory)
        throw ExitCode(report.status.exitCode)
    }

    private func show(_ report: RunReport, in directory: RunDirectory) {
        guard self.options.output == .text else { return print(report.text(as: .json)) }
        let directory = RunDirectory(existing: Screen.shortened(path: directory.path))
        let text = RunOutcomeText(report, directory: directory)
        print(Screen.output.prose(self.verbose ? text.detailed : text.short))
    }
}
