import ArgumentParser
import ClusterCommands
import Faults

/// The command that does one kind of fault: the same words as in an experiment file, and its options.
struct FaultCommand<Verb: FaultVerb>: AsyncParsableCommand {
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

    @Option(
        name: .customLong("for"),
        help: ArgumentHelp(
            "Heal the fault after this time, such as 10s or 500ms. By default, it lasts until tern heal.",
            valueName: "time"
        )
    )
    var duration: String?

    @OptionGroup var options: FaultOptions

    func run() async throws {
        let fault = try self.arguments.fault()
        let request = try FaultRequest(fault, for: self.duration, seed: self.options.seed)
        guard self.duration == nil || !fault.runsToCompletion else {
            throw ValidationError("give --for or --until, not both")
        }
        try await self.options.inject(request)
    }
}
