import ArgumentParser
import ClusterCommands

struct StartCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "start",
        abstract: "Start stopped members and wait until they serve reads.",
        usage: "tern start <members> ... [<options>]",
        example: "tern start n2"
    )

    @Argument(help: "Member names, or @all for all members that are down.")
    var members: [String]

    @OptionGroup var dryRun: DryRunOption
    @OptionGroup var cluster: ClusterOption
    @OptionGroup var options: OutputOptions

    func run() async throws {
        let actions = ClusterActions(on: try self.cluster.directory())
        if self.dryRun.isSet {
            return try await self.options.finish(with: [actions.planStart(self.members)])
        }
        let result = try await actions.start(self.members, note: note)
        print(try self.options.show(result.status, as: result.text))
    }
}
