import Clusters
import ArgumentParser
import ClusterCommands
import Experiments
import TerminalText

struct ExperimentsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "experiments",
        abstract: "List the experiments that tern run takes by name.",
        discussion: "These are the shipped experiments, and those in ./clusters/experiments.",
        example: "tern experiments"
    )

    private struct Entry: Encodable {
        var name: String
        var description: String
        var file: String
    }

    @OptionGroup var options: OutputOptions

    func run() throws {
        let entries = try ExperimentCatalog.names.map { name in
            let file = try ExperimentCatalog.path(of: name)
            // A run of a broken file explains its errors.
            return Entry(
                name: name,
                description: (try? Experiment.load(file))?.summary ?? "",
                file: file
            )
        }
        let table = TextTable.render(
            ["NAME", "PURPOSE"],
            entries.map { [$0.name, $0.description] }
        )
        print(try self.options.show(entries, as: Screen.output.table(table)))
    }
}
