import Faults
import Histories
import LabEvents
import Timelines
import Verdicts

/// The times around which a page keeps operations and log lines, if it cannot keep them all.
struct ExcerptTimes {
    private static let notableMax = 120
    private static let regularMax = 40

    /// The times of violations, faults and changes of the leader, the most important first.
    private let notable: [Int64]
    private let duration: Int64

    init(of evaluation: RunEvaluation) {
        let analysis = evaluation.analysis
        let operations = analysis.history.operations
        let stories = evaluation.opening
        let witness = stories.flatMap(\.operations).filter(operations.indices.contains)
        let windows = analysis.faults.map { $0.window(until: analysis.duration) }
        var times = stories.flatMap { $0.moments.map(\.time) + [$0.time] }
        times += witness.prefix(12).map { operations[$0].call }
        times += windows.map(\.lowerBound) + windows.map(\.upperBound)
        times += analysis.timeline.leaders.map(\.time.lowerBound)
        times += evaluation.explanations.map(\.time)
        self.notable = Array(times.distinct.prefix(Self.notableMax))
        self.duration = analysis.duration
    }

    /// Times, each with the number of entries to keep on either side of it, for at most `total` entries.
    ///
    /// A quarter of them is spread evenly from the start of the run to its end.
    func shares(of total: Int) -> [(time: Int64, count: Int)] {
        let (notableShare, regularShare) = (total * 3 / 8, total / 8)
        let notable = self.notable.prefix(notableShare)
        let count = min(Self.regularMax, regularShare)
        let regular = (0..<count).map { index in
            index == count - 1 ? Int64.max : self.duration / Int64(count - 1) * Int64(index)
        }
        return notable.map { ($0, notableShare / notable.count) }
            + regular.map { ($0, regularShare / count) }
    }
}
