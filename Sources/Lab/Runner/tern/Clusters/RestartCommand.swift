import ArgumentParser
import Lab

struct RestartCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restart",
        abstract: "Stops members and starts them again, each when the one before it serves.",
        example: "tern restart @all"
    )

    @Argument(help: "The members' names, or roles such as @leader or @all.")
    var members: [String]

    @OptionGroup var cluster: ClusterOption
    @OptionGroup var options: OutputOptions

    func run() async throws {
        let client = try self.cluster.directory().runningClient()
        let names = try await client.members(meantBy: self.members)
        try await StartedMembers(names, of: client).restart().forEach(note)
        let status = try await client.status()
        print(try self.options.show(status, as: ClusterText.members(status, names)))
    }
}
