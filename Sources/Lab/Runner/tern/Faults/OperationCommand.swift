import ArgumentParser
import ClusterCommands
import Faults

/// The command for one kind of cluster operation, with the same words as in an experiment file.
struct OperationCommand<Verb: FaultVerb>: AsyncParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: Verb.kind.rawValue,
            abstract: Verb.kind.summary,
            usage: Verb.kind.synopsis,
            discussion: Verb.kind.discussion,
            example: "tern \(Verb.kind.example)"
        )
    }

    @OptionGroup var arguments: FaultArguments<Verb>
    @OptionGroup var dryRun: DryRunOption
    @OptionGroup var options: FaultOptions

    func run() async throws {
        let fault = try self.arguments.fault()
        let request = try FaultRequest(fault, for: nil, seed: self.options.seed)
        guard self.dryRun.isSet else { return try await self.options.inject(request) }
        let actions = ClusterActions(on: try self.options.cluster.directory())
        try await self.options.output.finish(with: [actions.plan(request)])
    }
}
