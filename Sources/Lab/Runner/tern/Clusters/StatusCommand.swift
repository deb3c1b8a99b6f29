import ArgumentParser
import Lab

struct StatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show the leader, the members and the active faults.",
        usage: "tern status [<name>] [<options>]",
        example: "tern status five --verbose"
    )

    @Flag(
        name: .shortAndLong,
        help: "Also show listen URLs, restarts, status messages and ignored unit directives."
    )
    var verbose = false

    @OptionGroup var cluster: ClusterArgument
    @OptionGroup var options: OutputOptions

    func run() async throws {
        let directory = try ClusterCatalog().find(
            self.cluster.name,
            advice: "tern status NAME"
        )
        let status = try await directory.runningClient().status()
        print(
            try self.options.show(status, as: ClusterText.status(status, isVerbose: self.verbose))
        )
    }
}
