import Simulator

/// What came of many seeds, for programs.
package struct SimulationListing: Codable, Hashable, Sendable {
    /// A seed with a broken property.
    package struct Failure: Codable, Hashable, Sendable {
        package var seed: UInt64
        /// The property, a colon, and what happened.
        package var sentence: String
        /// The command line that shows it again.
        package var replay: String
    }

    /// A cell of the table of `Coverage` that a run can reach.
    package struct Cell: Codable, Hashable, Sendable {
        /// `hazards`, `faults` or `membership`.
        package var group: String
        package var stroke: String
        package var role: String
        package var phase: String
        /// How often it was reached.
        package var count: UInt64
    }

    package var first: UInt64
    package var seeds: Int
    package var simulatedSeconds: Double
    /// Seconds of one core.
    package var busySeconds: Double
    package var operations: Int
    package var undecided: Int
    package var failures: [Failure]
    package var coverage: [Cell]

    /// What came of the seeds from `first` on; `replay` gives the command line of one of them.
    package init(
        _ summary: SimulationBatch.Summary,
        first: UInt64,
        replay: (UInt64) -> String
    ) {
        self.first = first
        self.seeds = summary.seeds
        self.simulatedSeconds = Double(summary.simulated) / 1e9
        self.busySeconds = Double(summary.busy) / 1e9
        self.operations = summary.operations
        self.undecided = summary.undecided
        self.failures = summary.failures.map { seed, sentence in
            Failure(seed: seed, sentence: sentence, replay: replay(seed))
        }
        self.coverage = Coverage.cells.filter(\.isReachable).map { cell in
            Cell(
                group: cell.disruption.group,
                stroke: cell.disruption.key,
                role: cell.role.rawValue,
                phase: cell.phase.rawValue,
                count: summary.coverage[cell]
            )
        }
    }
}
