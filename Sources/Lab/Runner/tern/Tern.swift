import ArgumentParser
import Basics
import ClusterModel
import Disks
import Glibc
import Platform
import Supervision

/// The lab's command line: one file per subcommand, one for all faults, no logic.
@main
struct Tern: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "tern",
        abstract: "Break etcd and other replicated systems, and check what they promise.",
        example: "tern run demo",
        version: Release.number,
        groups: [
            CommandGroup(name: "Cluster", subcommands: Self.clusterCommands),
            CommandGroup(name: "Member", subcommands: Self.memberCommands),
            CommandGroup(name: "Fault", subcommands: Self.faultCommands),
            CommandGroup(name: "Operation", subcommands: FirstVerb.commands(ofOperations: true)),
            CommandGroup(name: "Experiment", subcommands: Self.experimentCommands),
            CommandGroup(name: "Setup", subcommands: Self.setupCommands),
        ]
    )

    private static let clusterCommands: [any ParsableCommand.Type] = [
        UpCommand.self, DownCommand.self, StatusCommand.self, BoardCommand.self, PsCommand.self,
        LogsCommand.self,
        EnvCommand.self, ExecCommand.self, SuperviseCommand.self,
    ]

    private static let memberCommands: [any ParsableCommand.Type] = [
        StartCommand.self, StopCommand.self, RestartCommand.self,
    ]

    private static let experimentCommands: [any ParsableCommand.Type] = [
        RunCommand.self, ExperimentsCommand.self, ExploreCommand.self, MergeCommand.self,
        CompareCommand.self,
        ReplayCommand.self,
        ShrinkCommand.self,
        ListCommand.self, ReportCommand.self, CheckCommand.self, SimCommand.self,
    ]

    private static let setupCommands: [any ParsableCommand.Type] = [
        DoctorCommand.self, InitCommand.self, ImportCommand.self, FetchCommand.self,
        ConfigCommand.self,
        SchemaCommand.self, UnitsCommand.self,
        PKICommand.self, CompletionCommand.self, VersionCommand.self,
    ]

    /// A command for each fault kind that is not a member command, then the commands that end faults.
    private static var faultCommands: [any ParsableCommand.Type] {
        let taken = self.memberCommands.map { $0.configuration.commandName }
        return FirstVerb.commands(ofOperations: false).filter {
            !taken.contains($0.configuration.commandName)
        }
            + [UnpauseCommand.self, HealCommand.self]
    }

    private static func parseCommandLine() throws -> any ParsableCommand {
        var words = Array(CommandLine.arguments.dropFirst())
        if words.first == "clock" {
            // The parser would take the jump -1h30s for the options -h and -s. A minus sign is no dash.
            words = words.filter { $0 != "--" }.map { $0.replacing(/^-(?=[\d.])/, with: "−") }
        }
        do { return try Self.parseAsRoot(words) } catch {
            // In `tern run -- NAME`, which names no other experiment, the last word is not a program.
            guard words.first == "run", words.dropLast().last == "--", let name = words.last,
                let command = try? Self.parseAsRoot(
                    words.dropLast(2) + [name.hasPrefix("-") ? "./\(name)" : name]
                )
            else { throw error }
            return command
        }
    }

    /// Runs a command and ends with the status that its error names.
    ///
    /// One sentence a problem, and no usage text under a failure that has nothing to do with usage.
    static func main() async {
        DiskInterception.becomeMemberIfAsked()
        Signals.exitAtTerminationAsProcessOne()
        // What is written for nobody is the business of whoever writes it.
        Signals.ignoreBrokenPipes()
        // A run has a socket for each client, and its links have two.
        Limits.raiseOpenFiles()
        Signals.reportFailedAllocations()
        if let help = HelpTopics.text(for: Array(CommandLine.arguments.dropFirst())) {
            return print(help)
        }
        do {
            var command = try Self.parseCommandLine()
            Leftovers.sweep().forEach(note)
            if var asynchronous = command as? any AsyncParsableCommand {
                try await asynchronous.run()
            } else {
                try command.run()
            }
        } catch let error as any ExitCoded {
            for line in error.description.split(separator: "\n") { note("tern: \(line)") }
            Glibc.exit(error.exitCode)
        } catch {
            if let sentence = UsageText.sentence(of: error) {
                note("tern: \(sentence)")
                Glibc.exit(64)
            }
            // A wish such as --help, or a status that a command ends with.
            if error is ExitCode || Self.exitCode(for: error).isSuccess {
                Self.exit(withError: error)
            }
            // Whatever nobody foresaw failed the lab: 1 would say that a store broke its word.
            note("tern: \(error)")
            Glibc.exit(3)
        }
    }
}
