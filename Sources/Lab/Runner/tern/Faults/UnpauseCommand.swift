import ArgumentParser
import ClusterCommands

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
        let actions = ClusterActions(on: try self.cluster.directory())
        try self.options.finish(with: await actions.unpause(self.members, note: note))
    }
}
