import ArgumentParser
import ClusterCommands
import ClusterImport
import ClusterModel

struct ImportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import",
        abstract: "Print a cluster file for a local copy of your cluster.",
        usage: "tern import [<files> ...] [<options>]",
        discussion: """
            The copy has the same member count, release, tuning, security mode, probes and memory limit. \
            Only the given files are read, nothing in them is run, and no address, path or secret is copied.
            """,
        example: "tern import etcd.yaml --nodes 3 > prod.yaml"
    )

    @Argument(
        help: """
            Kubernetes manifests, a unit with its drop-ins and environment files, a Compose file, a script, \
            or the configuration of etcd, kubeadm, k3s, RKE2 or Talos. - is the standard input.
            """,
        completion: .file()
    )
    var files: [String] = []

    @Option(
        help: ArgumentHelp(
            "A pasted command line that starts etcd or its container.",
            valueName: "text"
        )
    )
    var command: String?

    @Option(help: "Number of members. By default, those in initial-cluster, or the replicas.")
    var nodes: Int?

    @Option(help: "Name of the copy.")
    var name = "imported"

    @Option(
        help: ArgumentHelp(
            "Release of etcd. By default, the tag of its image.",
            valueName: "version"
        )
    )
    var release: String?

    @Option(
        name: .customLong("set"),
        help: ArgumentHelp(
            "Value of a variable that the files do not give. Repeatable.",
            valueName: "name=value"
        )
    )
    var variables: [String] = []

    @Option(
        help: ArgumentHelp(
            "A member of the cluster to copy, if the files have several clusters.",
            valueName: "name"
        )
    )
    var member: String?

    @Flag(help: "Add an apiserver and a controller-manager to each member.")
    var kubernetes = false

    /// A cluster file cannot name a pre-release as the release of the real cluster.
    private var version: String? {
        let version = self.release.flatMap(StoreChoice.version(named:))
        return version.flatMap { $0.contains("-") ? nil : $0 }
    }

    func validate() throws {
        if self.files.isEmpty, self.command == nil {
            throw ValidationError("give the files of a member, or its command line with --command")
        }
        if let nodes = self.nodes, !(1...99).contains(nodes) {
            throw ValidationError("--nodes must be between 1 and 99, not \(nodes)")
        }
        if let release = self.release, self.version == nil {
            throw ValidationError("--release must be a version such as 3.5.24, not \(release)")
        }
        if !self.variables.allSatisfy({ $0.dropFirst().contains("=") }) {
            throw ValidationError(
                "--set takes a name and a value, as in --set PEERS=a=http://a:2380"
            )
        }
    }

    func run() throws {
        var options = ImportedCluster.Options()
        options.name = try UpRequest.checked(self.name)
        (options.nodes, options.member, options.addsKubernetes) = (
            self.nodes, self.member, self.kubernetes
        )
        options.release = self.version
        for word in self.variables {
            let name = word.prefix { $0 != "=" }
            options.variables[String(name)] = String(word.dropFirst(name.count + 1))
        }
        let cluster = try ImportedCluster(files: self.files, command: self.command, options)
        for sentence in cluster.notes { note("note: \(sentence)") }
        print(cluster.text, terminator: "")
    }
}
