import ArgumentParser
import ClusterCommands

struct StopCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "stop",
        abstract: "Stop members gracefully.",
        usage: "tern stop <members> ... [<options>]",
        discussion: """
            The members stay down until tern start. This is not a fault, so tern heal does not \
            undo it. For a temporary stop, use tern kill --signal TERM --for 10s. Ending the quorum of an installed cluster needs \
            --cluster or your consent.
            """,
        example: "tern stop n2"
    )

    @Argument(help: "Member names, or roles such as @leader or @followers.")
    var members: [String]

    @OptionGroup var consent: ConsentOption
    @OptionGroup var dryRun: DryRunOption
    @OptionGroup var cluster: ClusterOption
    @OptionGroup var options: OutputOptions

    func run() async throws {
        var actions = ClusterActions(on: try self.cluster.directory(), consent: self.consent.value)
        actions.isClusterNamed = self.cluster.cluster != nil
        if self.dryRun.isSet {
            return try await self.options.finish(with: [actions.planStop(self.members)])
        }
        let result = try await actions.stop(self.members)
        print(try self.options.show(result.status, as: result.text))
    }
}
