import ArgumentParser
import Faults
import Platform

/// The command for one kind of cluster operation, with the same words as in an experiment file.
struct OperationCommand<Verb: FaultVerb>: AsyncParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: Verb.kind.rawValue,
            abstract: Verb.kind.summary,
            usage: "tern \(Verb.kind.usage)",
            discussion: Verb.kind.details,
            example: "tern \(Verb.kind.example)"
        )
    }

    @Argument(
        parsing: .allUnrecognized,
        help: ArgumentHelp(
            Verb.kind.usage.contains("TARGET")
                ? "A TARGET is a member's name, or a role of running members: @leader, @followers, @any, @all."
                : "The arguments, as shown under USAGE.",
            valueName: "arguments"
        )
    )
    var words: [String] = []

    @OptionGroup var options: FaultOptions

    func validate() throws {
        try Verb.checkOptions(in: self.words)
    }

    func run() async throws {
        // The supervisor has another working directory.
        let fault = try Fault(words: [Verb.kind.rawValue] + self.words).mappingPaths(Files.absolute)
        try await self.options.inject(fault)
    }
}
