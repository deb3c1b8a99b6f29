import Faults
import Histories

/// The faults that make two variants incomparable as wholes, because one had them and the other did not.
struct FaultMismatch: Sendable {
    /// The positions of the variants.
    let pair: (Int, Int)
    /// For each of the two, the faults that took effect only in it, or more often in its median run.
    let surplus: ([String], [String])

    /// Nil if both ran the same faults, or if one has no conclusive run.
    init?(_ pair: (Int, Int), among variants: [[RunSample]]) {
        let (one, other) = (Tally(variants[pair.0]), Tally(variants[pair.1]))
        guard !one.runs.isEmpty, !other.runs.isEmpty else { return nil }
        self.pair = pair
        self.surplus = (one.surplus(over: other), other.surplus(over: one))
        if self.surplus.0.isEmpty, self.surplus.1.isEmpty { return nil }
    }

    private struct Tally {
        /// The first fault of each pattern, also from inconclusive runs.
        var examples: [String: String] = [:]
        /// For each conclusive run, the number of faults of each pattern.
        var runs: [[String: Int]] = []

        init(_ samples: [RunSample]) {
            for run in samples {
                var counts: [String: Int] = [:]
                for fault in run.faults.map(\.fault) {
                    let pattern = Self.pattern(of: fault)
                    counts[pattern, default: 0] += 1
                    self.examples[pattern] = self.examples[pattern] ?? fault
                }
                if run.verdict != .inconclusive { self.runs.append(counts) }
            }
        }

        /// A fault without what a run fills in: the names of members, and an operation's revision or file.
        private static func pattern(of text: String) -> String {
            guard let fault = try? Fault(parsing: text) else { return text }
            guard fault.operation == nil else { return fault.kind.rawValue }
            let names = fault.namedMembers
            return text.split { " ,/".contains($0) }.map { names.contains(String($0)) ? "_" : $0 }
                .joined(separator: " ")
        }

        /// The two middle counts.
        private func medians(of pattern: String) -> (low: Int, high: Int) {
            let counts = self.runs.map { $0[pattern] ?? 0 }.sorted()
            return (counts[(counts.count - 1) / 2], counts[counts.count / 2])
        }

        func surplus(over other: Tally) -> [String] {
            self.examples.filter { pattern, _ in
                self.medians(of: pattern).low > other.medians(of: pattern).high
            }.values.sorted()
        }
    }
}
