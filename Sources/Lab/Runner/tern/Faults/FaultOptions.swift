import Platform
import ArgumentParser
import ClusterCommands
import Faults
import Supervision

/// The options that faults and cluster operations share.
struct FaultOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Seed for random choices, such as of members. Random by default.",
            valueName: "number"
        )
    )
    var seed: UInt64?

    @OptionGroup var probes: ProbeOption
    @OptionGroup var consent: ConsentOption
    @OptionGroup var cluster: ClusterOption
    @OptionGroup var output: OutputOptions

    /// Injects a fault or runs an operation, and prints the result.
    ///
    /// Exits with 2 if a probe failed.
    func inject(_ request: FaultRequest) async throws {
        let directory = try self.cluster.directory()
        let result = try await self.probes.actions(
            on: directory,
            consent: self.consent.value,
            self.output
        )
        .inject(request) { try await request.send(to: $0, of: directory.name) }
        try self.output.finish(with: result)
    }
}

/// The option of the commands that inject or heal faults.
struct ProbeOption: ParsableArguments {
    @Flag(name: .shortAndLong, help: "Show every probe, and not only those that failed.")
    var verbose = false

    func actions(
        on directory: ClusterDirectory,
        consent: Consent = Consent(isGiven: false),
        _ options: OutputOptions
    ) -> ClusterActions {
        var actions = ClusterActions(on: directory, consent: consent)
        actions.isVerbose = self.verbose
        actions.awaitsElection = Terminal.isOutput && options.output == .text
        return actions
    }
}

extension OutputOptions {
    /// Prints the result of a command, and throws if a probe failed.
    func finish(with result: ClusterActions.FaultResult) throws {
        let text = result.records.isEmpty ? result.text : Screen.output.table(result.text)
        print(try self.show(result.records, as: text + (result.scope.map { "\n\($0)" } ?? "")))
        if let scope = result.scope, self.output == .json { note(scope) }
        if let failure = result.failure { throw failure }
    }
}
