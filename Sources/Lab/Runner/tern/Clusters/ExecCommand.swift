import ArgumentParser
import Glibc
import Platform
import Supervision

struct ExecCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "exec",
        abstract: "Run a command with a cluster's client settings.",
        discussion: """
            Passes the endpoints, certificates and user in etcdctl's environment variables, as \
            tern env prints them. With links: netns, the command runs in the cluster's network. \
            Exits with the command's exit code, or 127 if it cannot be run.
            """,
        example: "tern exec -- etcdctl member list"
    )

    @OptionGroup var cluster: ClusterOption

    @Argument(parsing: .captureForPassthrough, help: "Command and arguments.")
    var command: [String] = []

    func run() async throws {
        let words = self.command.first == "--" ? self.command.dropFirst() : self.command[...]
        if ["-h", "--help"].contains(self.command.first) { throw CleanExit.helpRequest(self) }
        guard !words.isEmpty else { throw ValidationError("missing command after --") }
        let directory = try ClusterCatalog()
            .find(self.cluster.cluster, advice: "tern exec --cluster NAME -- COMMAND")
        let settings = ClientSettings(of: try await directory.runningClient().status())
        // Otherwise nsenter would report it, in its own words.
        let isMissing = Executables.find(words[words.startIndex]) == nil
        // As they were given: the parser has made text of them, and a key need not be.
        let failure = OwnArguments.become(
            (isMissing ? [] : settings.entry).map { Array($0.utf8) }
                + OwnArguments.all.suffix(words.count),
            variables: try settings.variables()
        )
        note("tern: \(failure)")
        Glibc.exit(127)
    }
}
