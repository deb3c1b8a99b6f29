import Histories
import LabEvents
import Timelines

/// Names the members whose units gave up at their start limit.
///
/// In production they would stay down, so the lab's start is no recovery unless a step planned it.
struct StartLimitReview {
    private(set) var doubt: Undecided?
    /// On the members that a step planned to start again, or to remove.
    private(set) var remarks: [String] = []

    init(of analysis: RunAnalysis) {
        func clause(planned: Bool) -> String? {
            let own = analysis.startLimits.filter { $0.isPlanned == planned }
            guard let first = own.first else { return nil }
            let names = Set(own.map(\.member)).sorted()
            return "\(names.joined(separator: ", ")) reached the start limit of"
                + " \(names.count == 1 ? "its unit" : "their units") at \(analysis.clock.moment(first.time))"
        }
        self.doubt = clause(planned: false).map {
            Undecided(.noRecovery, "\($0), after which only a manual start helps.")
        }
        self.remarks =
            clause(planned: true).map {
                ["\($0), during a step that was to start or remove members."]
            } ?? []
    }
}
