import ArgumentParser
import Clusters
import Faults
import Lab
import Platform
import Reports
import Verdicts

struct RunCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "run",
        abstract: "Run an experiment and print its verdict.",
        usage: "tern run <experiment> [<options>]",
        discussion: """
            Starts the experiment's cluster, injects faults under load, and checks the history \
            against the expectations.

            Exits with 0 for Holds, 1 for Violated, 2 for Inconclusive, 3 if the lab failed, and \
            130 if interrupted.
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
        help:
            "Cluster file, or the name of one in clusters/. Overrides the experiment file.",
        completion: .file(extensions: ["yaml", "yml"])
    )
    var cluster: String?

    @Option(help: "Store to run; tern selects ternd. Overrides the cluster file.")
    var store: StoreKind?

    @Option(help: "Run directory. By default, a new directory in .tern/runs.")
    var out: String?

    @Flag(help: "Keep the members' data even if the verdict is Holds.")
    var keep = false

    @OptionGroup var options: OutputOptions

    func run() async throws {
        let plan = try RunPlan(
            RunPlan.Options(
                argument: self.experiment,
                seed: self.seed,
                duration: self.duration,
                directory: self.out,
                keepsData: self.keep,
                cluster: self.cluster,
                store: self.store
            )
        )
        Readers.endWhenGone()
        let run = try ExperimentRun(plan)
        let report = try await Interruption.whileWatching { try await run.run() }
        print(
            self.options.output == .json
                ? report.text(as: .json)
                : Screen.output.prose(RunOutcomeText.text(report, directory: plan.directory))
        )
        throw ExitCode(report.status.exitCode)
    }
}
