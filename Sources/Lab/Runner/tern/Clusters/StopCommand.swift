import ArgumentParser
import Lab

struct StopCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "stop",
        abstract: "Stops members in an orderly way; they stay down.",
        discussion: """
            They are down until tern start: this is no fault that tern heal would undo. One that ends by \
            itself is tern kill --signal TERM --for 10s.
            """,
        example: "tern stop n2"
    )

    @Argument(help: "The members' names, or roles such as @leader or @followers.")
    var members: [String]

    @OptionGroup var cluster: ClusterOption
    @OptionGroup var options: OutputOptions

    func run() async throws {
        let client = try self.cluster.directory().runningClient()
        let names = try await client.members(meantBy: self.members)
        try await client.send(.stop(members: names))
        let status = try await client.status()
        print(try self.options.show(status, as: ClusterText.members(status, names)))
    }
}
