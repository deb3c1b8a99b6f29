import ArgumentParser
import ClusterCommands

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

    @Flag(help: "On an installed cluster, skip the checks of the quorum and of the release.")
    var force = false

    @OptionGroup var consent: ConsentOption
    @OptionGroup var dryRun: DryRunOption
    @OptionGroup var cluster: ClusterOption
    @OptionGroup var options: OutputOptions

    func run() async throws {
        var actions = ClusterActions(on: try self.cluster.directory(), consent: self.consent.value)
        actions.isClusterNamed = self.cluster.cluster != nil
        if self.dryRun.isSet {
            return try await self.options.finish(with: [
                actions.planRestart(self.members, isForced: self.force)
            ])
        }
        let result = try await actions.restart(self.members, isForced: self.force, note: note)
        print(try self.options.show(result.status, as: result.text))
    }
}
