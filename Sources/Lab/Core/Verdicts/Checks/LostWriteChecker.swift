import Checkers
package import Histories
import TerminalText
import Timelines

/// Limits the acknowledged writes that the final reads miss.
///
/// The limit covers the canary's writes too. They are counted apart, because a report's totals omit them.
struct LostWriteChecker: Checker {
    let name = CheckName.lostAcks
    let limit: Int
    let checks: CheckerResults
    let model: any DataModel
    let load: LoadTally

    var expected: ExpectationResult.Limit { .count(self.limit) }

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        let history = analysis.history
        guard self.model.countsLostWrites else {
            return .notApplicable("a register shows them only as stale reads")
        }
        guard let lost = self.checks.lostWrites else {
            return .undecided(
                "The run has no final read, so lost writes cannot be detected.",
                observed: .unknown
            )
        }
        let count = LostWriteCount(lost, in: history)
        let canary = [
            Evidence(count.canary, "lost write of the canary", plural: "lost writes of the canary")
        ].filter { $0.count > 0 }
        if lost.count > self.limit, let first = lost.first {
            if let loss = self.checks.finalElements?.loss {
                return .violated(loss, observed: .lostWrites(count), evidence: canary)
            }
            let revision = history.operations[first].revision
            return .violated(
                "Acknowledged writes are missing from the final reads.",
                witness:
                    "The first lost write is operation \(first), acknowledged at revision \(revision).",
                observed: .lostWrites(count),
                evidence: canary
            )
        }
        if let doubt = self.checks.finalElements?.doubt {
            return .undecided(doubt, observed: .unknown)
        }
        let writes = self.load.puts
        let noun = self.model.writeNoun
        guard writes.sent > 0 else { return .notApplicable("no \(noun)") }
        return .met(
            [
                Evidence(
                    writes.served,
                    "acknowledged \(noun)",
                    ifNone: writes.failure(noun, in: history)
                )
            ] + canary,
            observed: .lostWrites(count)
        )
    }
}

/// The lost writes of a run, by their sender.
package struct LostWriteCount: Sendable, Hashable {
    package let workload: Int
    package let canary: Int

    package var total: Int { self.workload + self.canary }
    package var words: String {
        Figures.quantity(self.workload, "acknowledged write") + self.suffix
    }

    /// The words that follow the workload's number.
    var suffix: String {
        self.canary > 0 ? " (and \(Figures.count(self.canary)) of the lab's canary)" : ""
    }

    package init(_ lost: [OperationID], in history: History) {
        self.canary = lost.count { history.operations[$0].isCanary }
        self.workload = lost.count - self.canary
    }
}
