import Experiments
import Reports

/// Keeps the cost of recording a run constant, although the reports grow with each.
struct ReportPace {
    /// After a write, there is none for this many times its duration.
    private static let pause = 20

    private var due = ContinuousClock.now

    mutating func write(_ set: RunSet, to directory: RunDirectory, isUrgent: Bool = false) throws {
        let start = ContinuousClock.now
        guard isUrgent || start >= self.due else { return }
        try set.report.write(to: directory)
        self.due = .now + (.now - start) * Self.pause
    }
}
