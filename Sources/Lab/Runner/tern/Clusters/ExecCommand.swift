import Launchers
import ClusterCommands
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

    @Option(help: "Pass only the endpoints of these members, such as n1,n2 or @leader.")
    var member: String?

    @Argument(parsing: .captureForPassthrough, help: "Command and arguments.")
    var command: [String] = []

    func run() async throws {
        let words = self.command.first == "--" ? self.command.dropFirst() : self.command[...]
        if ["-h", "--help"].contains(self.command.first) { throw CleanExit.helpRequest(self) }
        guard !words.isEmpty else { throw ValidationError("missing command after --") }
        let directory = try ClusterCatalog()
            .find(self.cluster.cluster, advice: "tern exec --cluster NAME -- COMMAND")
        let client = try await directory.runningClient()
        var status = try await client.status()
        let isClient =
            words[words.startIndex].hasSuffix("etcdctl")
            || words[words.startIndex].hasSuffix("ternctl")
        if let member = self.member {
            let names = try await client.members(
                meantBy: member.split(separator: ",", omittingEmptySubsequences: false).map(
                    String.init
                )
            )
            if let unknown = names.first(where: { status[$0] == nil }) {
                throw LaunchError.unknownMember(
                    unknown,
                    known: status.members.map(\.process.member)
                )
            }
            status.members.removeAll { !names.contains($0.process.member) }
            for index in status.members.indices { status.members[index].isLearner = false }
        } else if isClient, words.contains(["snapshot", "save"]) {
            // It takes exactly one endpoint.
            let source =
                status[status.leader]
                ?? status.members.first { $0.process.state == .running && !$0.isLearner }
            status.members = source.map { [$0] } ?? status.members
        }
        let settings = ClientSettings(of: status)
        // etcdctl refuses a setting that is both a flag and a variable.
        let flags = words.filter { isClient && $0.hasPrefix("--") }.map {
            LabState.variable(for: String($0.dropFirst(2).prefix { $0 != "=" }))
        }
        var arguments = Array(OwnArguments.all.suffix(words.count))
        // Otherwise nsenter would report it, in its own words.
        var isMissing = Executables.find(words[words.startIndex]) == nil
        if words.first == "kubectl", isMissing, let kubectl = settings.kubectl {
            (arguments[0], isMissing) = (Array(kubectl.utf8), false)
        }
        if words.first == "kubectl", !settings.hasKubernetes {
            note(
                "warning: cluster \(status.name) has no kubernetes section, so kubectl uses your own kubeconfig"
            )
        }
        // As they were given: the parser has made text of them, and a key need not be.
        let failure = OwnArguments.become(
            (isMissing ? [] : settings.entry).map { Array($0.utf8) }
                + arguments,
            variables: try settings.variables().map { ($0, flags.contains($0) ? nil : $1) }
        )
        note(
            "tern: \(failure)" + (words.first == "etcdctl" ? "; ternctl has the same commands" : "")
        )
        Glibc.exit(127)
    }
}
