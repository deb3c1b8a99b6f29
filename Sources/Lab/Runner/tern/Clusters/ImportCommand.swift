import ClusterImport
import ArgumentParser
import ClusterCommands

struct ImportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import",
        abstract: "Print a cluster file for a local copy of your cluster.",
        discussion: """
            The copy has the same member count, tuning and security mode. Only the given files are read, \
            and no address, path or secret is copied.
            """,
        example: "tern import etcd.yaml --nodes 3 > prod.yaml"
    )

    @Argument(
        help: "A kubeadm static pod, a systemd unit and its environment file, or etcd's YAML.",
        completion: .file()
    )
    var files: [String]

    @Option(help: "Number of members. By default, those in initial-cluster.")
    var nodes: Int?

    @Option(help: "Name of the copy.")
    var name = "imported"

    func validate() throws {
        if let nodes = self.nodes, !(1...99).contains(nodes) {
            throw ValidationError("--nodes must be between 1 and 99, not \(nodes)")
        }
    }

    func run() throws {
        let cluster = try ImportedCluster(
            files: self.files,
            name: UpRequest.checked(self.name),
            nodes: self.nodes
        )
        for sentence in cluster.notes { note("note: \(sentence)") }
        print(cluster.text, terminator: "")
    }
}
