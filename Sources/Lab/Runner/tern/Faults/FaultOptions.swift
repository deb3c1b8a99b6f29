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

    @OptionGroup var consent: ConsentOption
    @OptionGroup var cluster: ClusterOption
    @OptionGroup var output: OutputOptions

    /// Injects a fault or runs an operation, and prints the result.
    ///
    /// Exits with 2 if a probe failed.
    func inject(_ request: FaultRequest) async throws {
        let directory = try self.cluster.directory()
        let result = try await ClusterActions(on: directory, consent: self.consent.value)
            .inject(request) { try await request.send(to: $0, of: directory.name) }
        try self.output.finish(with: result)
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
