import ArgumentParser
import Lab

struct ListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "ls",
        abstract: "List the runs in .tern/runs and their verdicts.",
        discussion: "The newest run is last.",
        example: "tern ls -o json"
    )

    @OptionGroup var options: OutputOptions

    func run() throws {
        let runs = try RunList.runs()
        let text = RunListText.table(runs, width: Screen.output.terminalWidth)
        print(try self.options.show(runs, as: text))
    }
}
