import ArgumentParser
import Lab

struct RestartCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restart",
        abstract: "Restart members one at a time.",
        usage: "tern restart <members> ... [<options>]",
        discussion: "Waits for each member to serve requests before restarting the next.",
        example: "tern restart @all"
    )

    @Argument(help: "Member names, or roles such as @leader or @all.")
    var members: [String]

    @OptionGroup var consent: ConsentOption
    @OptionGroup var cluster: ClusterOption
    @OptionGroup var options: OutputOptions

    func run() async throws {
        let directory = try self.cluster.directory()
        try self.consent.value.requireToStop(in: directory)
        let client = try await directory.runningClient()
        let names = try await client.members(meantBy: self.members)
        try await StartedMembers(names, of: client).restart().forEach(note)
        let status = try await client.status()
        print(try self.options.show(status, as: ClusterText.members(status, names)))
    }
}
