import Histories

/// Checks the parts of responses that the replay does not cover: errors, missing errors, and the
/// header revisions of lease and lock responses.
struct ErrorCheck {
    private let history: History
    private let rejections: [(id: OperationID, error: StoreError)]
    private let bounds: RevisionBounds
    private let compactions: Compactions

    /// The first violation in a history whose responses are in real-time order.
    static func violation(in history: History) -> Violation? {
        let rejections = history.rejections
        guard !rejections.isEmpty || history.operations.contains(where: { $0.kind != .transaction })
        else { return nil }
        let check = ErrorCheck(
            history: history,
            rejections: rejections,
            bounds: RevisionBounds(of: history),
            compactions: Compactions(of: history)
        )
        return check.wrongError ?? check.compactedRead ?? check.futureRevision
    }

    private var wrongError: Violation? {
        for (id, error) in self.rejections {
            guard let objection = self.objection(to: error, self.history.operations[id]) else {
                continue
            }
            let detail = "Operation \(id) failed with \"\(error.rawValue)\", but \(objection)."
            return Violation(.wrongError, detail, witness: [id], in: self.history)
        }
        return nil
    }

    private func objection(to error: StoreError, _ operation: Operation) -> String? {
        // An acquisition passes on the errors of the watch with which it waits.
        if self.history.lockCall(of: operation)?.action.acquires == true { return nil }
        let noRevision = "the request names no revision"
        switch error {
        case .compacted:
            guard let needed = self.compaction(rejecting: operation) else { return noRevision }
            let highest = self.bounds.highest(at: operation.ret)
            if needed > highest { return "the store had reached at most revision \(highest)" }
            return self.compactions.isSettingUnknown
                || self.compactions.mayReach(needed, by: operation.ret)
                ? nil : "no compaction to revision \(needed) or beyond had been requested"
        case .futureRevision:
            guard let wanted = self.history.requestedRevisions(of: operation).max() else {
                return noRevision
            }
            guard !operation.isSerializable,
                let known = self.bounds.reached(before: operation.call), known.value >= wanted
            else { return nil }
            return "it asked for revision \(wanted), and operation \(known.operation) had already "
                + "returned revision \(known.value)"
        case .leaseNotFound:
            let isGrant = self.history.leaseCall(of: operation)?.request.action == .grant
            return isGrant || self.history.requestedLeases(of: operation).isEmpty
                ? "the request needs no existing lease" : nil
        case .leaseExists, .notLeader, .noLeader: return nil
        }
    }

    /// The lowest compaction revision at which a request can fail as compacted.
    private func compaction(rejecting operation: Operation) -> Int64? {
        self.history.requestedRevisions(of: operation).min().map {
            operation.kind == .compaction ? $0 : min($0, .max - 1) + 1
        }
    }

    /// A linearizable read below a compaction that was acknowledged, or that an error revealed.
    private var compactedRead: Violation? {
        let operations = self.history.operations
        let acknowledged = operations.indices.filter {
            operations[$0].kind == .compaction && operations[$0].outcome == .ok
        }
        let revealed = self.rejections.filter { $0.error == .compacted }.map(\.id)
        let known = RunningMaximum(
            (acknowledged + revealed).compactMap { id in
                self.compaction(rejecting: operations[id]).map {
                    .init(time: operations[id].ret, value: $0, operation: id)
                }
            }
        )
        for (id, operation) in operations.enumerated()
        where operation.isEvidence && !operation.isSerializable {
            for case .range(let range) in self.history.steps[Classification.branch(operation)]
            where range.revision > 0 {
                guard let compaction = known.highest(before: operation.call),
                    range.revision < compaction.value
                else { continue }
                return Violation(
                    .wrongAnswer,
                    "Operation \(id) read at revision \(range.revision), although operation "
                        + "\(compaction.operation) had shown a compaction to revision "
                        + "\(compaction.value).",
                    predicate: "served a read at a compacted revision",
                    witness: [compaction.operation, id],
                    in: self.history
                )
            }
        }
        return nil
    }

    /// A compaction, or the header of a lease or lock response, that is ahead of the store.
    private var futureRevision: Violation? {
        for (id, operation) in self.history.operations.enumerated()
        where operation.outcome == .ok && operation.kind != .transaction {
            let (verb, revision, highest) =
                operation.kind == .compaction
                ? ("compacted to", operation.argument, operation.revision)
                : ("returned", operation.revision, self.bounds.highest(at: operation.ret))
            guard revision > highest else { continue }
            return Violation(
                .unexplainedRevision,
                "Operation \(id) \(verb) revision \(revision), but the store had reached at most "
                    + "revision \(highest).",
                witness: [id],
                in: self.history
            )
        }
        return nil
    }
}
