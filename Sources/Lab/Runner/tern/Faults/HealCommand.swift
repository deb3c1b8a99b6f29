import ArgumentParser
import Chaos
import Faults
import Lab

struct HealCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "heal",
        abstract: "Heal faults and verify that they have ended.",
        example: "tern heal --all"
    )

    @Argument(help: "Fault numbers. Optional if only one fault is active.")
    var ids: [Int] = []

    @Flag(help: "Heal all faults.")
    var all = false

    @OptionGroup var cluster: ClusterOption
    @OptionGroup var options: OutputOptions

    func validate() throws {
        guard self.ids.isEmpty || !self.all else {
            throw ValidationError("give fault numbers or --all, not both")
        }
    }

    func run() async throws {
        let client = try await self.cluster.directory().runningClient()
        let active = try await client.status().activeFaults
        if self.ids.isEmpty, !self.all {
            // What is ending already is waited for with the rest.
            let lasting = active.filter { $0.requestedEnd == nil && $0.fault.operation == nil }
            guard lasting.count < 2 else { throw ChaosError.severalActive(lasting) }
        }
        // A number that is no fault's is refused before any fault is ended.
        let known = self.ids.filter { id in active.contains { $0.id == id } }
        let unknown = self.ids.filter { !known.contains($0) }
        try await client.heal(unknown + known, self.options)
    }
}

extension ControlClient {
    /// Ends faults, all of them when none is named, and prints what became of them.
    ///
    /// Ends with status 2 when one of them is not gone.
    func heal(_ ids: [Int], _ options: OutputOptions) async throws {
        var healed: [FaultRecord] = []
        for id in ids.isEmpty ? [nil] : ids.map(Optional.some) {
            guard case .faults(let records) = try await self.send(.heal(id: id)) else { continue }
            healed += records
        }
        print(try options.show(healed, as: Screen.output.table(FaultText.healed(healed))))
        if let failure = FaultFailure(healed) { throw failure }
    }
}
