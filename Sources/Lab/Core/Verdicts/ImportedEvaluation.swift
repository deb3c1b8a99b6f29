package import Checkers
package import Histories

/// The verdict on another tool's history.
///
/// If the times of its records contradict their order, either may be wrong: the files of several clients
/// may have been joined, or their clocks may differ. The verdict then stands only if both give it.
package struct ImportedEvaluation {
    package let status: RunStatus
    package let verdict: ImportedVerdict

    package init(of history: History, against expectations: Expectations) {
        let evaluation = RunEvaluation(of: history, against: expectations)
        guard let verdict = evaluation.imported else {
            preconditionFailure("\(evaluation.model) has no summary for an imported history")
        }
        guard evaluation.status != .inconclusive, let sorted = history.sortedByRecordTimes else {
            (self.status, self.verdict) = (evaluation.status, verdict)
            return
        }
        let statusByTime = RunEvaluation(of: sorted, against: expectations).status
        guard statusByTime != evaluation.status else {
            (self.status, self.verdict) = (evaluation.status, verdict)
            return
        }
        let sentence =
            "The times of the records contradict their order. The history is \(evaluation.status.importedWord) in the order of the file,"
            + " and \(statusByTime.importedWord) in that of the times. If the times come from one clock, sort the records by them"
            + " and remove any indexes. If the order is right, remove the times."
        self.status = .inconclusive
        self.verdict = verdict.undecided(because: Undecided(.unspecified, sentence))
    }
}

extension RunStatus {
    fileprivate var importedWord: String {
        switch self {
        case .holds: "valid"
        case .violated: "invalid"
        case .inconclusive: "unknown"
        }
    }
}
