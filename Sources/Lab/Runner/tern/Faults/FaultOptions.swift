import ArgumentParser
import Chaos
import Faults
import Lab
import Platform

/// The options that faults and cluster operations share.
struct FaultOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Seed for random choices such as @any and @majority. Random by default.",
            valueName: "number"
        )
    )
    var seed: UInt64?

    @OptionGroup var consent: ConsentOption
    @OptionGroup var cluster: ClusterOption
    @OptionGroup var output: OutputOptions

    /// Does a fault, and prints what it hit and what was seen.
    ///
    /// Ends with status 2 when a probe says that it did not bite.
    func inject(_ fault: Fault, for duration: Int64? = nil) async throws {
        let directory = try self.cluster.directory()
        try self.consent.value.require(for: fault, in: directory)
        let client = try await directory.runningClient()
        let request = ControlRequest.inject(
            fault: fault,
            forMilliseconds: duration.map { Int(max(1, $0 / 1_000_000)) },
            seed: self.seed ?? .random(in: 0...9_999)
        )
        if fault.runsToCompletion, Terminal.isErrorOutput { note("\(fault): in progress") }
        guard case .fault(let record) = try await client.send(request) else { return }
        let text = Screen.output.table(
            FaultText.done(record, for: duration, cluster: directory.name)
        )
        let scope = try directory.labClientNote(on: fault)
        print(try self.output.show([record], as: text + (scope.map { "\n\($0)" } ?? "")))
        if let scope, self.output.output == .json { note(scope) }
        if let failure = FaultFailure([record]) { throw failure }
    }
}
