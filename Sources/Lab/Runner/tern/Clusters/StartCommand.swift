import ArgumentParser
import Lab

struct StartCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "start",
        abstract: "Start stopped members and wait until they serve reads.",
        example: "tern start n2"
    )

    @Argument(help: "Member names, or @all for all members that are down.")
    var members: [String]

    @OptionGroup var cluster: ClusterOption
    @OptionGroup var options: OutputOptions

    func run() async throws {
        let client = try await self.cluster.directory().runningClient()
        let names = try await client.status().members(meantBy: self.members, whoAre: .down)
        try await StartedMembers(names, of: client).start().forEach(note)
        let status = try await client.status()
        print(try self.options.show(status, as: ClusterText.members(status, names)))
    }
}
