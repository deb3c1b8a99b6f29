import Checkers
import Histories
import Timelines

/// The findings of the data model's checkers, as far as the run expects them and the lab did not cause them.
struct OperationReview {
    static let serializableNote =
        "etcd allows stale serializable reads, but they are checked here as if they were linearizable."

    let result: CheckResult
    /// The doubt that stands for the violations, if the lab deleted data before they showed.
    private let excuse: Undecided?
    private let checkNames: [CheckName]

    init(_ data: DataCheck, in analysis: RunAnalysis, against expectations: Expectations) {
        let found = data.results.outcome(against: expectations)
        let discarded = DiscardedData(in: analysis)
        let excuse = discarded?.doubt(about: found.violations)
        let violations = excuse == nil ? found.violations : []
        let hasSerializableRead = violations.contains { violation in
            violation.kind == .staleRead
                && violation.witness.suffix(1).contains {
                    analysis.history.operationClass(analysis.history.operations[$0])
                        == .serializableRead
                }
        }
        let notes = [hasSerializableRead ? Self.serializableNote : nil, discarded?.remark]
        self.excuse = excuse
        self.checkNames = data.checkNames
        self.result = CheckResult(
            .operationsAreConsistent,
            violations: violations,
            doubts: found.undecided + [found.violations.isEmpty ? nil : excuse],
            remarks: data.remarks + notes.compactMap(\.self)
        )
    }

    /// The result of an expectation on the data, which is undecided if the lab may have broken it.
    func weighed(_ result: ExpectationResult) -> ExpectationResult {
        guard let excuse = self.excuse, result.status == .violated,
            self.checkNames.contains(result.name)
        else { return result }
        var undecided = ExpectationResult.undecided(excuse, observed: result.observed)
            .named(result.name, expected: result.expected)
        undecided.detail = result.explanation
        undecided.evidence = result.evidence
        return undecided
    }
}
