import ArgumentParser
import ClusterCommands
import Supervision

struct LogsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "logs",
        abstract: "Print the members' logs, merged by timestamp.",
        usage: "tern logs [<members> ...] [<options>]",
        example: "tern logs --follow @leader"
    )

    @Argument(help: "Member names, or roles such as @leader. All members by default.")
    var members: [String] = []

    @Flag(name: .shortAndLong, help: "Keep printing new lines.")
    var follow = false

    @Option(
        name: [.customShort("n"), .long],
        help: ArgumentHelp("Number of recent lines to print.", valueName: "number")
    )
    var tail = 200

    @OptionGroup var cluster: ClusterOption
    @OptionGroup var options: OutputOptions

    func validate() throws {
        guard self.tail >= 0 else { throw ValidationError("--tail must not be negative") }
    }

    func run() async throws {
        let directory = try self.cluster.directory(among: .any)
        let names = try await directory.members(meantBy: self.members)
        let logs = try ClusterLogs(directory, members: names)
        let style = LogStyle.chosen(json: self.options.output == .json)
        guard self.follow else {
            for line in try await logs.tail(self.tail, warn: note) { print(style.show(line)) }
            return
        }
        _ = try await directory.runningClient()
        // Ctrl-C is how one stops following, and no mishap.
        try await Interruption.whileWatching(isQuiet: true) {
            for line in try await logs.tail(self.tail, warn: note) { print(style.show(line)) }
            for await line in logs.follow() { print(style.show(line)) }
        }
    }
}
