import ArgumentParser
import Faults
import Lab
import Platform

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
    func inject(_ typed: Fault, for duration: Int64? = nil) async throws {
        // The supervisor has another working directory. Text shows the paths as they were typed.
        let fault = try typed.mappingPaths(Files.absolute)
        let directory = try self.cluster.directory()
        try self.consent.value.require(for: fault, in: directory)
        let request = FaultRequest(
            fault: fault,
            typed: typed,
            duration: duration,
            seed: self.seed ?? .random(in: 0...9_999)
        )
        guard let record = try await request.send(to: directory) else { return }
        var shown = record
        shown.fault = typed
        let text = Screen.output.table(
            FaultText.done(shown, for: duration, cluster: directory.name)
        )
        let scope = try directory.labClientNote(on: fault)
        print(try self.output.show([record], as: text + (scope.map { "\n\($0)" } ?? "")))
        if let scope, self.output.output == .json { note(scope) }
        if let failure = FaultFailure([shown]) { throw failure }
    }
}
