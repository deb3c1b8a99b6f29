import ArgumentParser
import Glibc
import Lab
import Platform

struct ExecCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "exec",
        abstract: "Runs a client with a cluster's endpoints and certificates.",
        discussion: """
            They stand in etcdctl's variables, as tern env prints them. The status is the
            command's, or 127 when it cannot be run.
            """,
        example: "tern exec -- etcdctl member list"
    )

    @OptionGroup var cluster: ClusterOption

    @Argument(parsing: .captureForPassthrough, help: "The command and its arguments.")
    var command: [String] = []

    func run() async throws {
        let words = self.command.first == "--" ? self.command.dropFirst() : self.command[...]
        if ["-h", "--help"].contains(self.command.first) { throw CleanExit.helpRequest(self) }
        guard !words.isEmpty else { throw ValidationError("name a command behind --") }
        let directory = try ClusterCatalog()
            .find(self.cluster.cluster, advice: "tern exec --cluster NAME -- COMMAND")
        let settings = ClientSettings(of: try await directory.runningClient().status())
        // As they were given: the parser has made text of them, and a key need not be.
        let failure = OwnArguments.become(
            OwnArguments.all.suffix(words.count),
            variables: try settings.variables()
        )
        note("tern: \(failure)")
        Glibc.exit(127)
    }
}
