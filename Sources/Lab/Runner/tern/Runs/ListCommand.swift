import ArgumentParser
import ClusterCommands
import Runs

struct ListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "ls",
        abstract: "List the runs in .tern/runs and their verdicts.",
        discussion: "The newest run is last. Each shows its store, cluster and flags.",
        example: "tern ls -o json"
    )

    @Argument(help: "Set whose runs to list instead: a directory, an ID, or latest.")
    var set: String?

    @OptionGroup var options: OutputOptions

    func run() throws {
        let runs = try self.set.map(RunList.runs(ofSet:)) ?? RunList.runs()
        let text = RunListText.table(runs, width: Screen.output.terminalWidth)
        print(try self.options.show(runs, as: text))
    }
}
