import Faults
package import Histories
import LabEvents
package import Runs

import TerminalText
import Timelines
package import Verdicts

extension BoardTile {
    /// The shortest wait after which writes are said to fail, in nanoseconds.
    private static let waitMin: Int64 = 500_000_000

    /// Whether the workload's writes are acknowledged; nil if it has sent none lately.
    package static func writes(in history: History, now: Int64) -> BoardTile? {
        let timeout = RecordedSetup(of: history).clientTimeout
        var acknowledged: Int64?
        var unanswered: [Int64] = []
        for operation in history.operations.reversed().prefix(20_000) {
            // Older requests had timed out by then.
            if let acknowledged, operation.call < acknowledged - 2 * timeout { break }
            guard history.operationClass(operation) == .write else { continue }
            if history.acknowledges(operation, as: .write) {
                acknowledged = max(acknowledged ?? 0, operation.ret)
            } else if operation.outcome != .ok {
                unanswered.append(operation.call)
            }
        }
        if let first = unanswered.last(where: { $0 > acknowledged ?? .min }),
            now - first >= Self.waitMin
        {
            let length = acknowledged.map { " for \(SpanText.rounded(now - $0))" } ?? ""
            return BoardTile(.violated, "Writes fail", "none acknowledged\(length)")
        }
        guard let acknowledged, now - acknowledged < 5_000_000_000 else { return nil }
        return BoardTile(.holds, "Writes work", "acknowledged to the workload")
    }

    /// The verdict of the online check, which finds violations but never proves their absence.
    ///
    /// `expectations` are those of a run, whose verdict also depends on its faults and its time limits.
    package static func verdict(
        of run: LiveRunState.Snapshot,
        _ history: History,
        against expectations: Expectations?
    ) -> BoardTile {
        if run.violation != nil { return BoardTile(.violated, "Violated", "see the witness below") }
        if let problem = run.checkProblem {
            return BoardTile(.inconclusive, "Not checked", problem)
        }
        let checked = history.operations.count { $0.outcome == .ok && $0.ret <= run.checkedUntil }
        let recorded = history.events(of: Undecided.self).first?.event.sentence
        let complaint = expectations == nil ? nil : run.faults.compactMap(\.complaint).first
        if let doubt = recorded ?? complaint ?? (checked > 0 ? run.checkDoubt : nil) {
            return BoardTile(.inconclusive, "Inconclusive so far", doubt)
        }
        if expectations != nil, !history.model.hasRevisions {
            return BoardTile(nil, "Nothing checked yet", "the check follows the load")
        }
        guard checked > 0 else {
            let reason =
                history.operations.isEmpty
                ? "no workload has run yet" : "no acknowledged operation so far"
            return BoardTile(nil, "Nothing checked", reason)
        }
        let count = Figures.quantity(checked, "operation")
        guard let expectations, expectations.limitsAvailability
        else { return BoardTile(.holds, "No violation so far", count) }
        return BoardTile(nil, "No violation so far", "\(count); limits are checked at the end")
    }
}
