import Faults
import Histories
import Timelines

/// The first time that the lab deleted a member's data although no step had asked for it.
///
/// From then on, missing data may be the lab's doing.
struct DiscardedData {
    private let time: Int64
    private let history: History
    private let clause: String

    init?(in analysis: RunAnalysis) {
        let all = analysis.faults.flatMap(\.probes).compactMap { probe in
            probe.discardedAt.map { (time: $0, member: probe.name) }
        }
        guard let first = all.min(by: { $0.time < $1.time }) else { return nil }
        self.time = first.time
        self.history = analysis.history
        self.clause = "The lab deleted data of \(first.member) to recover it from the damage"
    }

    var remark: String { "\(self.clause), at \(self.history.clock.moment(self.time))." }

    /// The doubt that stands for wrong or missing values; nil if clients saw one before the deletion.
    func doubt(about violations: [Violation]) -> Undecided? {
        // No deletion makes up a value.
        let isIndependent = violations.contains {
            self.wasSeenBefore($0) || $0.kind == .neverWritten
        }
        guard !isIndependent else { return nil }
        return Undecided(
            .expectation,
            "\(self.clause), which may have caused the later wrong or missing values."
        )
    }

    private func wasSeenBefore(_ violation: Violation) -> Bool {
        // The user's checker need not cite the answer that shows a loss.
        guard violation.feature != .claim else { return false }
        let responses = violation.witness.map { self.history.operations[$0] }.filter {
            $0.outcome == .ok
        }
        return !responses.isEmpty && responses.allSatisfy { $0.ret < self.time }
    }
}
