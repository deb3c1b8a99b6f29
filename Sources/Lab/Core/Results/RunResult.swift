package import Histories

/// The result of a run as plain values, from which every form of output is rendered.
///
/// Its parts refer to each other by position. A renderer prints their sentences, and never compares them.
package struct RunResult: Sendable {
    package var status: RunStatus
    /// The verdict's first sentence, without its word.
    package var headline: String
    /// The further sentences of a run that holds: its faults, exits, restores and caveats.
    package var summary: [String] = []
    /// The expectations, in the order of the reports.
    package var checks: [Check] = []
    /// The first is the one that the headline states.
    package var violations: [Violation] = []
    /// The first is the one that the headline of an Inconclusive run states.
    package var doubts: [Doubt] = []
    /// The earliest first.
    package var explanations: [Explanation] = []
    package var remarks: [Remark] = []
    package var caveats: [String] = []
    /// The cost of the restores in one sentence; nil without a restore.
    package var restores: String?
    /// In order of time.
    package var faults: [ProbedFault] = []
    package var times = RunTimes()

    package init(status: RunStatus, headline: String) {
        self.status = status
        self.headline = headline
    }

    /// The verdict without its word.
    package var reason: String { ([self.headline] + self.summary).joined(separator: " ") }

    /// The verdict in one line, the word first.
    package var sentence: String { "\(self.status.word): \(self.reason)" }

    /// What shows the violation of the headline; empty if there is none, or the headline says it all.
    package var evidence: String {
        self.violations.first?.detail ?? self.checks.first { $0.status == .violated }?.detail ?? ""
    }

    /// The explanations that a report opens with: the earliest, and that of the headline.
    package var opening: [Explanation] {
        self.explanations.enumerated().filter { $0 == 0 || $1.violation == 0 }.map(\.element)
    }

    /// Whether the headline states the result of the check at a position.
    package func isInHeadline(check position: Int) -> Bool {
        switch self.status {
        case .holds: false
        case .inconclusive: self.checks[position].doubt == 0
        case .violated where self.violations.isEmpty:
            position == self.checks.firstIndex { $0.status == .violated }
        case .violated: self.checks[position].violation == 0
        }
    }

    /// Whether a check states the violation at a position.
    package func isStated(violation position: Int) -> Bool {
        self.checks.contains { $0.violation == position }
    }

    /// Whether a check states the doubt at a position.
    package func isStated(doubt position: Int) -> Bool {
        self.checks.contains { $0.doubt == position }
    }
}
