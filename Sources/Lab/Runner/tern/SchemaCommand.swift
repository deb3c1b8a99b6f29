import YAMLFiles
import Experiments
import ArgumentParser
import Basics
import Clusters

struct SchemaCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "schema",
        abstract: "Print the JSON schema of cluster or experiment files.",
        discussion: """
            The output is JSON in either output format. To use the schema in an editor, start the \
            file with this line:
              # yaml-language-server: $schema=PATH
            """,
        example: "tern schema experiment > experiment.schema.json"
    )

    enum Kind: String, ExpressibleByArgument, CaseIterable {
        case cluster
        case experiment
    }

    @Argument(help: "File type.")
    var kind = Kind.cluster

    @OptionGroup var options: OutputOptions

    func run() throws {
        let schema =
            switch self.kind {
            case .cluster: ClusterDescription.cluster.object.schema(title: "Tern cluster")
            case .experiment:
                ExperimentDescription.experiment.object.schema(title: "Tern experiment")
            }
        print(schema.pretty, terminator: "")
    }
}
