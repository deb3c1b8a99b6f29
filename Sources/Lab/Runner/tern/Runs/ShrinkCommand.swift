import RunSets
import Experiments
import ArgumentParser
import ClusterCommands
import Clusters
import Faults

struct ShrinkCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "shrink",
        abstract: "Minimize the experiment of a violated run.",
        usage: "tern shrink <run> [<options>]",
        discussion: """
            Removes faults, clients and time while the same kind of violation still appears, and \
            writes the small experiment file. Exits with 0 if it found a smaller experiment, and with \
            1 if not.
            """,
        example: "tern shrink latest --budget 5m --out small.yaml"
    )

    @Argument(help: ArgumentHelp("Run directory, run ID, or latest.", valueName: "run"))
    var name: String

    @Option(
        help: ArgumentHelp("Time limit of the search. The default is 10m.", valueName: "duration"),
        transform: { try SpanText.parse($0) }
    )
    var budget: Int64?

    @Option(
        help: ArgumentHelp(
            "Runs of a smaller experiment before it is rejected.",
            valueName: "count"
        )
    )
    var attempts = 2

    @OptionGroup var jobs: JobsOption
    @OptionGroup var launcher: LauncherOption

    @Option(help: "New experiment file. By default, a file in .tern/runs.", completion: .file())
    var out: String?

    @OptionGroup var options: OutputOptions

    func validate() throws {
        if !(1...100).contains(self.attempts) {
            throw ValidationError("--attempts must be from 1 to 100, not \(self.attempts)")
        }
        if self.budget == 0 { throw ValidationError("--budget must be greater than zero") }
    }

    func run() async throws {
        let shrinker = try await RunShrinker(
            RecordedRun(named: self.name),
            file: self.out,
            launcher: self.launcher.launcher,
            jobs: self.jobs.count
        )
        throw try await Interruption.whileWatching {
            let result = try await shrinker.run(
                budget: self.budget ?? 600_000_000_000,
                attempts: self.attempts
            )
            var lines = [result.sentence] + result.schedule.map { "  \($0)" }
            if let file = result.file, let run = result.run {
                lines += [
                    "", "report  \(Screen.shortened(path: RunDirectory(existing: run).report))",
                    "rerun   tern run \(ShellWord.quoted(Screen.shortened(path: file)))",
                ]
            }
            print(try self.options.show(result, as: lines.joined(separator: "\n")))
            return ExitCode(result.file == nil ? 1 : 0)
        }
    }
}
