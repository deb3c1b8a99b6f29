package import ArgumentParser
import ClusterCommands
import ClusterModel
import Supervision

struct UpCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "up",
        abstract: "Start a cluster and wait until all members serve reads.",
        usage: "tern up [<file>] [<options>]",
        discussion: """
            Without a file, starts clusters/three.yaml, or three members if that file does not \
            exist. A background supervisor runs the cluster until tern down. If the cluster is \
            already up, starts the members that are down. Under systemd, also corrects the \
            units and starts the backup timer.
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

    @Option(
        help:
            "Store to run: etcd, a release such as etcd@3.5.24, or tern for ternd. Overrides the cluster file."
    )
    var store: StoreChoice?

    @Option(help: "Link mode; with netns, faults drop packets. Overrides the cluster file.")
    var links: LinkMode?

    @OptionGroup var initial: DataOption

    @OptionGroup var launcher: LauncherOption

    @Flag(
        inversion: .prefixedNo,
        help:
            "Allow all disk faults and a system's clock faults, which slows writes, or none. By default, only slow-disk and failed-sync are allowed."
    )
    var diskFaults: Bool?

    @Option(
        help: ArgumentHelp(
            "Stop the cluster when this process ends, even by SIGKILL. The data stays.",
            valueName: "pid"
        )
    )
    var owner: Int32?

    @OptionGroup var timeout: TimeoutOption

    @Flag(name: .shortAndLong, help: "No effect: the cluster always runs in the background.")
    var detach = false

    @OptionGroup var dryRun: DryRunOption
    @OptionGroup var options: OutputOptions

    func run() async throws {
        let catalog = ClusterCatalog()
        var request = try UpRequest(
            word: self.file,
            nodes: self.nodes,
            name: self.name,
            store: self.store,
            catalog: catalog
        )
        request.allowsDiskFaults = self.diskFaults
        request.links = self.links
        if let data = self.initial.data { try request.start(with: data, in: catalog) }
        try request.choose(self.launcher.launcher, in: catalog)
        if let owner = self.owner { try request.tie(to: owner, in: catalog) }
        let up = ClusterUp(
            request,
            timeout: try self.timeout.limit(),
            catalog: catalog,
            progress: note
        )
        if self.dryRun.isSet { return try await self.options.finish(with: [up.plan()]) }
        let result = try await Interruption.whileWatching { try await up.run() }
        print(try self.options.show(result, as: ClusterText.up(result)))
    }
}

extension StoreChoice: ExpressibleByArgument {
    package static let defaultCompletionKind = CompletionKind.list(["etcd", "tern"])

    package init?(argument: String) { self.init(parsing: argument) }
}
