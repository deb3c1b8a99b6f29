import Experiments
import RunSets
import ArgumentParser
import ClusterModel

struct ReplayCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replay",
        abstract: "Repeat a run, and count how often its violation returns.",
        usage: "tern replay <run> [<options>]",
        discussion:
            "Runs the resolved experiment again, with its faults, flags, seed and program. The exit codes are those of tern run.",
        example: "tern replay latest --repeat 10"
    )

    @Argument(help: ArgumentHelp("Run directory, run ID, or latest.", valueName: "run"))
    var name: String

    @Option(name: .customLong("repeat"), help: ArgumentHelp("Number of runs.", valueName: "count"))
    var rounds = 1

    @Option(
        help:
            "Store to run: etcd, a release such as etcd@3.5.24, or tern for ternd. By default, that of the run."
    )
    var store: StoreChoice?

    @OptionGroup var jobs: JobsOption
    @OptionGroup var launcher: LauncherOption

    @Option(help: "Directory of the runs. By default, a new directory in .tern/runs.")
    var out: String?

    @OptionGroup var options: OutputOptions

    func run() async throws {
        let recorded = try RecordedRun(named: self.name)
        var options = recorded.options
        (options.store, options.launcher, options.directory) = (
            self.store, self.launcher.launcher, self.out
        )
        try await self.options.run(
            SetRunner(replaying: recorded, options, rounds: self.rounds, jobs: self.jobs.count)
        )
    }
}
