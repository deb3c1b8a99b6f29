import ArgumentParser
import Basics
import Glibc
import Lab
import Platform

/// The lab's command line: one file per subcommand, one for all faults, no logic.
@main
struct Tern: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "tern",
        abstract:
            "Starts etcd-compatible clusters, breaks them, and says whether they kept their word.",
        example: "tern run demo",
        version: Release.number,
        subcommands: Self.withFaults([
            CheckCommand.self,
            ConfigCommand.self,
            DoctorCommand.self,
            DownCommand.self,
            EnvCommand.self,
            ExecCommand.self,
            HealCommand.self,
            ListCommand.self,
            LogsCommand.self,
            PKICommand.self,
            PsCommand.self,
            ReportCommand.self,
            RestartCommand.self,
            RunCommand.self,
            SchemaCommand.self,
            SimCommand.self,
            StartCommand.self,
            StatusCommand.self,
            StopCommand.self,
            SuperviseCommand.self,
            UnitsCommand.self,
            UnpauseCommand.self,
            UpCommand.self,
        ])
    )

    /// These commands and one for each kind of fault that has none among them, in the order of names.
    private static func withFaults(
        _ commands: [any ParsableCommand.Type]
    ) -> [any ParsableCommand.Type] {
        func name(_ command: any ParsableCommand.Type) -> String {
            command.configuration.commandName ?? ""
        }
        let names = commands.map(name)
        return (commands + FirstVerb.commands.filter { !names.contains(name($0)) })
            .sorted { name($0) < name($1) }
    }

    /// Runs a command and ends with the status that its error names.
    ///
    /// One sentence a problem, and no usage text under a failure that has nothing to do with usage.
    static func main() async {
        Signals.exitAtTerminationAsProcessOne()
        // What is written for nobody is the business of whoever writes it.
        Signals.ignoreBrokenPipes()
        // A run has a socket for each client, and its links have two.
        Limits.raiseOpenFiles()
        do {
            var command = try Self.parseAsRoot()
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
