import Checkers
import Histories
import LabEvents
import Timelines

/// Converts the checkers' results on an epoch's history to results on the run.
extension EpochHistory {
    /// The first response or watch event with a revision that the restored store cannot have.
    ///
    /// The checkers cannot find these, since they see no skipped revisions.
    var impossibleRevision: Violation? {
        let history = self.run.history
        guard self.index > 0 else { return nil }
        let start = self.run.epochs[self.index].startRevision
        for (id, operation) in self.run.operations(in: self.index) where operation.isEvidence {
            let problem =
                operation.revision < start
                ? "has revision \(operation.revision), but the store was restored at revision \(start)"
                : history.keyValues(returnedBy: operation).lazy.compactMap(self.problem).first
            guard let problem else { continue }
            let detail = "The response to operation \(id) \(problem)."
            return Violation(.wrongAnswer, detail, witness: [id], in: history)
        }
        for (message, batch) in history.watchBatches.enumerated()
        where self.run.placement.messages[message] == self.index {
            let events = history.watchEvents[batch.events]
            guard let problem = events.lazy.compactMap({ self.problem($0.keyValue) }).first
            else { continue }
            let detail =
                "The watch message at \(self.run.history.clock.moment(batch.time)) \(problem)."
            return Violation(.watchDiffers, detail, messages: [message], in: history)
        }
        return nil
    }

    private func problem(_ keyValue: KeyValue) -> String? {
        [keyValue.modRevision, keyValue.createRevision].first(where: self.map.isSkipped).map {
            "has a key written at revision \($0), which the restore skipped"
        }
    }

    func explained(_ verdict: Verdict) -> Verdict {
        switch verdict {
        case .valid: .valid
        case .invalid(let violation): .invalid(self.explained(violation))
        case .unknown(let undecided): .unknown(self.explained(undecided))
        }
    }

    func explained(_ report: CheckOutcome) -> CheckOutcome {
        var report = report
        report.violations = report.violations.map(self.explained)
        report.undecided = report.undecided.map(self.explained)
        return report
    }

    private func explained(_ undecided: Undecided) -> Undecided {
        var undecided = undecided
        undecided.sentence = self.explained(undecided.sentence)
        undecided.operations.removeAll { !self.run.history.operations.indices.contains($0) }
        return undecided
    }

    private func explained(_ violation: Violation) -> Violation {
        var violation = violation
        let operations = self.run.history.operations
        violation.witness.removeAll { !operations.indices.contains($0) }
        // The checkers took a write that was rolled back for one that had failed.
        if violation.kind == .failedTookEffect, let write = violation.witness.first,
            operations[write].outcome != .fail, operations[write].call <= self.start
        {
            let reader = violation.witness.dropFirst().first.map { "Operation \($0)" } ?? "A watch"
            violation.sentence = "A write that the backup lacks appeared after the restore."
            violation.detail = "\(reader) returned the value that operation \(write) wrote."
        }
        violation.detail = self.explained(violation.detail)
        return violation
    }

    private var start: Int64 { self.run.epochs[self.index].start }

    /// Names the added operations, and says which epoch the text is about.
    private func explained(_ text: String) -> String {
        guard let restore = self.run.epochs[self.index].origin?.restore else { return text }
        var text = text
        for (offset, name) in self.addedNames.enumerated().reversed() {
            let id = self.run.history.operations.count + offset
            text.replace("operation \(id)", with: name)
            text.replace("Operation \(id)", with: name.prefix(1).uppercased() + name.dropFirst())
        }
        text += " The store was restored to revision \(restore.revision) at"
        text += " \(self.run.history.clock.moment(self.start))."
        guard self.map.bump > 0 else { return text }
        return text + " The other revisions in this text exclude the bump of \(self.map.bump)."
    }
}
