import YAMLFiles
import ArgumentParser
import Basics
import ClusterCommands
import ClusterModel
import Clusters
import Supervision

struct ConfigCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "config",
        abstract: "Print a cluster file with all derived values.",
        discussion:
            "The output is an equivalent cluster file with explicit names, ports, URLs and directories.",
        example: "tern config five -o json"
    )

    @Argument(
        help: "Cluster file, or the name of a shipped or previously started cluster.",
        completion: .file(extensions: ["yaml", "yml", "json"])
    )
    var file: String

    @OptionGroup var options: OutputOptions

    func run() async throws {
        try await UpRequest.refreshCluster(meantBy: self.file)
        let resolution = try ClusterPreview(file: self.file, shipped: ShippedFiles.file(self.file))
        resolution.notes.forEach(note)
        let cluster = resolution.cluster
        guard self.options.output != .json else {
            return print(cluster.document.prettyForYAML, terminator: "")
        }
        let isDefault = cluster.stateDirectory == ClusterCatalog().directory(of: cluster.name).path
        let isShared = isDefault && !cluster.members.contains(where: \.isLocal)
        print(cluster.editableDocument(isForOthers: isShared).yaml, terminator: "")
    }
}
