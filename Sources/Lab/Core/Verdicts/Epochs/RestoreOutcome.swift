import Faults
package import Histories
package import LabEvents
import TerminalText
import Timelines

/// The cost of one restore to the clients.
///
/// None of it is a violation.
package struct RestoreOutcome: Sendable, Hashable {
    /// When the data was replaced, in nanoseconds since the run's start.
    package var time: Int64
    /// When the restore was requested; nil if the history does not record that.
    package var requestTime: Int64?
    package var restore: RestoreEvent
    /// The workload's acknowledged writes that the store had before the restore and that the backup lacks.
    package var lostWrites: [OperationID]
    /// The time from the first to the last acknowledgement of those writes; nil if there are none.
    package var lostTime: Int64?
    /// The time from the restore's request to the first acknowledged write after it; nil if there
    /// was none.
    package var timeToResume: Int64?
    /// The number of watchers that resumed or continued after the restore.
    package var watchers: Int
    /// The watchers that were not notified of a rollback that affected them.
    package var silentWatchers: [SilentWatcher]

    /// The outcomes of the restores whose backups are known.
    static func all(of run: PlacedHistory, analysis: RunAnalysis) -> [RestoreOutcome] {
        let watchers = ResumedWatchers(of: run)
        return run.epochs.all.enumerated().compactMap { index, epoch in
            guard let origin = epoch.origin, run.epochs.isKnown(index - 1) else { return nil }
            let request = analysis.faults.last {
                $0.isRestore && $0.window(until: .max).contains(epoch.start)
            }
            let writes = run.operations(in: index).map(\.element).filter(run.history.wrote)
            let lostWrites = Self.lostWrites(at: index, of: run)
            // A response may be delayed beyond the restore.
            let lostTimes = lostWrites.map { min(run.history.operations[$0].ret, epoch.start) }
                .sorted()
            return RestoreOutcome(
                time: epoch.start,
                requestTime: request?.requestedStart,
                restore: origin.restore,
                lostWrites: lostWrites,
                lostTime: lostTimes.last.map { $0 - lostTimes[0] },
                timeToResume: writes.filter {
                    $0.process < History.firstFinalReadProcess || $0.isCanary
                }.map(
                    \.ret
                ).min().map {
                    $0 - (request?.requestedStart ?? epoch.start)
                },
                watchers: watchers.counts[index],
                silentWatchers: watchers.silent[index]
            )
        }
    }

    private static func lostWrites(at index: Int, of run: PlacedHistory) -> [OperationID] {
        func limits(_ epoch: Int) -> [Int: Int64] {
            var limits = [epoch: Int64.max]
            for (_, origin) in run.epochs.lineage(of: epoch) {
                limits[origin.source] = origin.restore.revision
            }
            return limits
        }
        let (before, after) = (limits(index - 1), limits(index))
        return run.history.operations.indices.filter { id in
            let operation = run.history.operations[id]
            guard let epoch = run.placement.operations[id] else { return false }
            return operation.revision <= before[epoch] ?? 0
                && operation.revision > after[epoch] ?? 0
                && run.history.wrote(operation) && !operation.isCanary
        }
    }
}

extension [RestoreOutcome] {
    /// The totals of a run's restores, in a few sentences; empty if there was no restore.
    package var summary: String {
        guard !self.isEmpty else { return "" }
        let subject = self.count == 1 ? "The restore" : "The \(self.count) restores"
        let count = self.reduce(0) { $0 + $1.lostWrites.count }
        var lost = Figures.quantity(count, "acknowledged write")
        if let longest = self.compactMap(\.lostTime).max(), longest > 0 {
            let span = SpanText.rounded(longest)
            lost += self.count == 1 ? " spanning \(span)" : " spanning at most \(span) per restore"
        }
        let remark = count == 0 ? "" : ", which is not a violation"
        var sentences = ["\(subject) rolled back \(lost)\(remark)."]
        let times = self.compactMap(\.timeToResume)
        if times.count == self.count, let longest = times.max() {
            let bound = self.count == 1 ? "" : "at most "
            let start = self.allSatisfy { $0.requestTime != nil } ? "request" : "restore"
            sentences.append(
                "Service resumed \(bound)\(SpanText.rounded(longest)) after the \(start)."
            )
        } else {
            let which = self.count == 1 ? "it" : "\(self.count - times.count) of them"
            sentences.append("No write was acknowledged after \(which).")
        }
        let silent = self.reduce(0) { $0 + $1.silentWatchers.count }
        if silent > 0 {
            sentences.append("\(Figures.quantity(silent, "watcher")) silently missed the rollback.")
        } else if self.contains(where: { $0.watchers > 0 }) {
            sentences.append("No watcher silently missed the rollback.")
        }
        return sentences.joined(separator: " ")
    }
}
