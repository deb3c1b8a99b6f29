#if PlantedBugs

import Basics

#if PlantedBugs
import PlantedBugs
#endif

/// The verdict on one bug.
struct Row {
    var bug: PlantedBug
    var catches: [Catch]

    /// The checks that saw it, in the order in which they did.
    var checks: [String] {
        var names: [String] = []
        for found in self.catches where found.seeds != nil && !names.contains(found.check) {
            names.append(found.check)
        }
        return names
    }

    /// How many seeds it took, in order; nil when a start missed it.
    private var counts: [UInt64]? {
        let counts = self.catches.compactMap(\.seeds).sorted()
        return counts.count == self.catches.count ? counts : nil
    }

    var median: UInt64? { self.counts.map { $0[$0.count / 2] } }

    /// What is wrong with it; nil when every start caught it.
    var problem: String? {
        let missed = self.catches.filter { $0.seeds == nil }.count
        return missed > 0
            ? "\(self.bug.rawValue) was not detected from \(missed) starting seeds" : nil
    }

    /// A row of the Markdown table that `tern-planted` prints.
    var text: String {
        let median = self.median.map { "\($0)" } ?? "missed"
        let most = self.counts?.last.map { "\($0)" } ?? "missed"
        return "| `\(self.bug.rawValue)` | \(self.checks.joined(separator: ", "))"
            + " | \(median) | \(most) |"
    }

    static let head = """
        | bug | detected by | median | maximum |
        |---|---|---:|---:|
        """
}

#endif
