import Documents
import Faults
import Histories
import LabEvents
import TerminalText
import Verdicts

/// The figures of one restore in words, the same in every form of the report.
struct RestoreWords {
    let outcome: RestoreOutcome
    let report: RunReport

    func section(number: Int) -> Section? {
        let heads = [
            "Watcher", "Keys", "Member", "Revision reached", "Events rolled back",
            "Revisions skipped",
        ]
        let caption =
            "These watchers had passed the backup's revision and continued without a compaction error."
        return Section(
            "restore-\(number)",
            "Restore at \(self.report.clock.moment(self.outcome.time))",
            lead:
                "The operations after a restore are checked against the state of the backup. The rollback itself is not a violation.",
            .facts(self.facts),
            .table(Table(heads, texts: self.watchers)),
            .caption(self.outcome.silentWatchers.isEmpty ? "" : caption)
        )
    }

    private var facts: [Fact] {
        let restore = self.outcome.restore
        let options = [
            restore.bump > 0 ? "bumped by \(Figures.count(Int(restore.bump)))" : "no bump",
            restore.compacted ? "marked compacted" : "",
        ]
        var acknowledged = "acknowledged"
        if let time = self.outcome.lostTime, time > 0 {
            acknowledged += " over \(SpanText.rounded(time))"
        }
        let resumed = self.outcome.timeToResume
        let start = self.outcome.requestTime.map {
            "the request at \(self.report.clock.moment($0))"
        }
        return [
            .init(
                name: "backup revision",
                value: "\(restore.revision)",
                note: options.filter { !$0.isEmpty }.joined(separator: ", ")
            ),
            .init(
                name: "writes rolled back",
                value: Figures.count(self.outcome.lostWrites.count),
                note: "\(acknowledged), but not in the backup"
            ),
            .init(
                name: "service resumed",
                value: resumed.map { "after \(SpanText.rounded($0))" } ?? "not observed",
                note: "from \(start ?? "the restore") to the first acknowledged write"
            ),
            .init(
                name: "watchers not notified",
                value: Figures.count(self.outcome.silentWatchers.count),
                note: "of \(Figures.count(self.outcome.watchers)) that resumed"
            ),
        ]
    }

    /// One row for each watcher that silently missed the rollback.
    private var watchers: [[String]] {
        let history = self.report.history
        let text = OperationText(history: history)
        return self.outcome.silentWatchers.map { watcher in
            let watch = watcher.watch
            let client = history.client(ofProcess: watch.process)
            return [
                client.map { "client c\($0 + 1)" } ?? "process \(watch.process)",
                text.span(watch.key, watch.rangeEnd),
                watch.member >= 0 ? history.members[Int(watch.member)] : "unknown",
                "\(watcher.reached)", Figures.count(watcher.rolledBackEvents),
                Figures.count(Int(watcher.skippedRevisions)),
            ]
        }
    }
}

extension RunReport {
    var restores: [RestoreWords] {
        self.evaluation.restores.map { RestoreWords(outcome: $0, report: self) }
    }
}
