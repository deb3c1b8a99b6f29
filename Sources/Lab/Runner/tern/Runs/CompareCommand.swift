import RunSets
import ArgumentParser
import Reports

struct CompareCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "compare",
        abstract: "Compare the failover times of recorded runs.",
        discussion: """
            Groups the runs by experiment, cluster, store and flags, and writes the table and the \
            page of tern run --vary. Exits with 1 if a run is Violated, and otherwise with 2 if one \
            is Inconclusive.
            """,
        example: "tern compare before/ after/"
    )

    @Argument(help: "Runs or sets of runs: directories, IDs, or latest.")
    var runs: [String]

    @Option(help: "Directory for the reports. By default, a new directory in .tern/runs.")
    var out: String?

    @OptionGroup var options: OutputOptions

    func run() throws {
        let (report, directory) = try SetReport.comparing(self.runs, out: self.out)
        throw try self.options.output.show(report, in: directory)
    }
}
