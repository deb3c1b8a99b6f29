import Clusters
import Experiments
import Histories
import RunSets
import ArgumentParser
import ClusterCommands
import Reports
import Timelines

/// The options that make a set of runs.
struct SetOptions: ParsableArguments {
    @Option(
        name: .customLong("repeat"),
        help: ArgumentHelp("Runs of each variant, with consecutive seeds.", valueName: "count")
    )
    var rounds: Int?

    @Option(
        help: ArgumentHelp(
            "Values to compare, for the key store, cluster, endpoint-check, flags.NAME or settings.NAME. Repeatable.",
            valueName: "key=a,b"
        ),
        transform: { try Variation(parsing: $0) }
    )
    var vary: [Variation] = []

    @Flag(help: "Stop at the first violation, and delete the runs that hold.")
    var untilViolation = false

    @OptionGroup var jobs: JobsOption

    /// For the runs of a set, which checks the percentiles of all its runs together.
    @Flag(help: .private)
    var noPercentiles = false

    var isSet: Bool { self.rounds != nil || !self.vary.isEmpty || self.untilViolation }

    func validate() throws {
        guard self.jobs.count ?? 1 > 1, !self.untilViolation || !self.vary.isEmpty else { return }
        throw ValidationError(
            "--jobs needs --until-violation, without --vary; other runs measure times, and so take turns"
        )
    }
}

extension OutputOptions {
    /// Runs a set and exits with its verdict; after Ctrl-C it reports the finished runs.
    func run(_ runner: SetRunner) async throws {
        let format = self.output
        throw try await Interruption.whileWatching {
            try format.show(await runner.run(), in: runner.directory)
        }
    }
}

extension OutputFormat {
    /// Prints a set's result, and returns its exit code.
    func show(_ report: any SetResult, in directory: RunDirectory) throws -> ExitCode {
        let path = ShellWord.line([Screen.shortened(path: directory.path)])
        let blocks = [
            report.table, report.remarks(in: path).map(Screen.output.prose),
            [
                "report  \(Screen.shortened(path: directory.report))",
                "rerun   \(report.set.reproduce)",
            ],
            [Screen.output.prose(report.sentenceWithStore), ""],
        ]
        let text = blocks.filter { !$0.isEmpty }.map { $0.joined(separator: "\n") }.joined(
            separator: "\n\n"
        )
        print(self == .json ? try report.text(as: .json) : text, terminator: "")
        return ExitCode(report.status.exitCode)
    }
}
