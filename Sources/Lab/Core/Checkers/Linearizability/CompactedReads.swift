import Histories

/// Checks that a linearizable read below an acknowledged compaction is rejected.
///
/// The converse is not checked: a store may compact on its own, which no history shows.
enum CompactedReads {
    static func violation(in history: History) -> Violation? {
        var entries: [RunningMaximum.Entry] = []
        for (id, operation) in history.operations.enumerated()
        where operation.kind == .compaction && operation.outcome == .ok {
            entries.append(.init(time: operation.ret, value: operation.argument, operation: id))
        }
        if entries.isEmpty { return nil }
        let compactions = RunningMaximum(entries)
        for (id, operation) in history.operations.enumerated()
        where operation.isEvidence && !operation.isSerializable {
            for case .range(let range) in history.steps[Classification.branch(operation)]
            where range.revision > 0 {
                guard let compaction = compactions.highest(before: operation.call),
                    range.revision < compaction.value
                else { continue }
                var violation = Violation(
                    .wrongAnswer,
                    "Operation \(id) read at revision \(range.revision), although operation "
                        + "\(compaction.operation) had compacted the store to revision "
                        + "\(compaction.value).",
                    witness: [compaction.operation, id],
                    in: history
                )
                violation.charge.deed = "served a read at a compacted revision"
                return violation
            }
        }
        return nil
    }
}
