import ArgumentParser
import Chaos
import Clusters
import Faults
import Lab

struct UnpauseCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "unpause",
        abstract: "Resume paused members.",
        example: "tern unpause @all"
    )

    @Argument(help: "Member names, or @all for all paused members.")
    var members: [String]

    @OptionGroup var cluster: ClusterOption
    @OptionGroup var options: OutputOptions

    func run() async throws {
        let client = try await self.cluster.directory().runningClient()
        let status = try await client.status()
        let pauses = try ActivePauses(
            holding: status.members(meantBy: self.members, whoAre: .paused),
            among: status.activeFaults,
            frozen: status.reachability.frozen,
            members: status.members.map(\.process.member)
        )
        if !pauses.woken.isEmpty { try await client.send(.unpause(members: pauses.woken)) }
        pauses.notes.forEach(note)
        guard pauses.ending.isEmpty else {
            return try await client.heal(pauses.ending.map(\.id), self.options)
        }
        let text = ClusterText.members(try await client.status(), pauses.woken)
        print(try self.options.show([FaultRecord](), as: text))
    }
}
