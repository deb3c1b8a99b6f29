import ArgumentParser
import Clusters
import Lab

struct UpCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "up",
        abstract: "Start a cluster and wait until every member serves.",
        usage: "tern up [<file>] [<options>]",
        discussion: """
            Without a file, starts clusters/three.yaml, or three members if that file does not \
            exist. A background supervisor runs the cluster until tern down. If the cluster is \
            already up, only starts the members that are down.
            """,
        example: "tern up five --store tern"
    )

    @Argument(
        help: "Cluster file, or the name of a shipped or previously started cluster.",
        completion: .file(extensions: ["yaml", "yml"])
    )
    var file: String?

    @Option(
        help: ArgumentHelp(
            "Number of members (1 to 99) to start without a cluster file.",
            valueName: "number"
        )
    )
    var nodes: Int?

    @Option(help: "Cluster name. Overrides the cluster file.")
    var name: String?

    @Option(help: "Store to run; tern selects ternd. Overrides the cluster file.")
    var store: StoreKind?

    @OptionGroup var launcher: LauncherOption

    @Option(
        help: ArgumentHelp(
            "Time to wait for the cluster to serve.",
            valueName: "seconds"
        )
    )
    var timeout = 60

    @Flag(name: .shortAndLong, help: "No effect: the cluster always runs in the background.")
    var detach = false

    @OptionGroup var options: OutputOptions

    func validate() throws {
        guard self.timeout > 0 else { throw ValidationError("--timeout must be at least 1 second") }
    }

    func run() async throws {
        let catalog = ClusterCatalog()
        var request = try UpRequest(
            word: self.file,
            nodes: self.nodes,
            name: self.name,
            store: self.store,
            catalog: catalog
        )
        try request.choose(self.launcher.launcher, in: catalog)
        let up = ClusterUp(
            request,
            timeout: .seconds(self.timeout),
            catalog: catalog,
            progress: note
        )
        let result = try await Interruption.whileWatching { try await up.run() }
        print(try self.options.show(result, as: ClusterText.up(result)))
    }
}

extension StoreKind: ExpressibleByArgument {}
