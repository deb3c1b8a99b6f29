import ArgumentParser
import ClusterCommands
import Platform
import Supervision

struct StatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show the leader, the members and the active faults.",
        usage: "tern status [<name>|<file>] [<options>]",
        discussion: """
            A cluster file finds an installed cluster that this machine has never seen. \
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

    @Flag(help: "Exit with 1 unless all members serve, without a warning or an alarm.")
    var check = false

    @OptionGroup var cluster: ClusterArgument
    @OptionGroup var options: OutputOptions

    func validate() throws {
        if self.check, self.watch {
            throw ValidationError("give either --check or --watch, not both")
        }
    }

    func run() async throws {
        let directory = try await self.directory()
        guard self.watch else {
            let status = try await directory.fullStatus()
            try self.show(status)
            guard self.check, !status.isHealthy else { return }
            for problem in status.memberProblems { note("unhealthy: \(problem)") }
            throw ExitCode(1)
        }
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

    /// A known name wins over a file.
    private func directory() async throws -> ClusterDirectory {
        let catalog = ClusterCatalog()
        guard let word = self.cluster.word, Files.isFile(word), try !catalog.names().contains(word)
        else {
            return try catalog.find(self.cluster.name, advice: "tern status NAME")
        }
        return try await UpRequest.findCluster(describedBy: word, needsSameHosts: true)
    }

    private func show(_ status: ClusterStatus) throws {
        print(
            try self.options.show(status, as: ClusterText.status(status, isVerbose: self.verbose))
        )
    }
}
