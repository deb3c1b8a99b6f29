import Histories
package import Simulator

/// The result of a single seed, as `tern sim --seed N -o json` prints it.
package struct SimulationRunListing: Codable, Hashable, Sendable {
    package var seed: UInt64
    /// `holds`, `violated` or `undecided`.
    package var status: String
    /// The violated property and the description of the violation, if there is one.
    package var property: String?
    package var sentence: String?
    package var digest: String
    package var simulatedSeconds: Double
    package var events: UInt64
    package var operations: Int
    package var replay: String
    /// The path of the report that `--trace` wrote.
    package var report: String?

    package init(_ result: SimulationResult, arguments: [String], report: String?) {
        self.seed = result.options.seed
        let held = result.isUndecided ? "undecided" : "holds"
        self.status = result.violation == nil ? held : "violated"
        self.property = result.violation?.property.rawValue
        self.sentence = result.violation?.sentence
        self.digest = SimulationText.hexadecimal(result.digest)
        self.simulatedSeconds = Double(result.time) / 1e9
        self.events = result.events
        self.operations = result.history.operations.count
        self.replay = SimulationText.command(result.options.seed, arguments)
        self.report = report
    }
}
