import ArgumentParser
import ClusterCommands
import Supervision

struct StatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show the leader, the members and the active faults.",
        usage: "tern status [<name>] [<options>]",
        discussion: """
            With --watch, a terminal shows the table and the latest events until Ctrl-C or until the \
            cluster is down. A pipe gets the table once and then a line for each event, or with \
            --output json the status after each event.
            """,
        example: "tern status five --verbose"
    )

    @Flag(
        name: .shortAndLong,
        help: "Also show listen URLs, restarts, status messages and ignored unit directives."
    )
    var verbose = false

    @Flag(help: "Keep the status up to date, with the latest events below it.")
    var watch = false

    @OptionGroup var cluster: ClusterArgument
    @OptionGroup var options: OutputOptions

    func run() async throws {
        let directory = try ClusterCatalog().find(
            self.cluster.name,
            advice: "tern status NAME"
        )
        guard self.watch else { return try self.show(try await directory.fullStatus()) }
        let (watch, isJSON) = (StatusWatch(directory), self.options.output == .json)
        let end = try await Interruption.whileWatching(isQuiet: true) {
            if StatusWatch.canRedraw, !isJSON {
                return try await watch.redraw(isVerbose: self.verbose) { print($0, terminator: "") }
            }
            return try await watch.follow { event, status in
                if let event, !isJSON { print(event) } else if let status { try self.show(status) }
            }
        }
        note(end)
    }

    private func show(_ status: ClusterStatus) throws {
        print(
            try self.options.show(status, as: ClusterText.status(status, isVerbose: self.verbose))
        )
    }
}
