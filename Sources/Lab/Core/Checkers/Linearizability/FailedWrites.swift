import Histories

/// Finds a response with a value that only a definitely failed request wrote.
///
/// A failed request that takes effect on some members shifts their revisions. The sweep then trips
/// over a symptom, such as a duplicate revision, while this witness names the cause.
enum FailedWrites {
    private struct Write: Hashable {
        var key: Symbol
        var value: Symbol
    }

    static func violation(in history: History) -> Violation? {
        let failed = Self.writers(in: history)
        if failed.isEmpty { return nil }
        for (id, operation) in history.operations.enumerated() where operation.isEvidence {
            for result in history.results[operation.results] {
                for seen in history.keyValues[result.keyValues] {
                    guard let writer = failed[Write(key: seen.key, value: seen.value)] else {
                        continue
                    }
                    return Self.violation(writer, seenBy: id, seen, in: history)
                }
            }
        }
        return nil
    }

    /// The writes that only failed requests contain, each with one such request.
    private static func writers(in history: History) -> [Write: OperationID] {
        // A read of keys only returns the empty value.
        let empty = history.symbols.symbol(of: [])
        var failed: [Write: OperationID] = [:]
        for isFailed in [true, false] {
            for (id, operation) in history.operations.enumerated()
            where (operation.outcome == .fail) == isFailed {
                for position in [operation.success, operation.failure].joined() {
                    guard case .put(let key, let value, _, _) = history.steps[position],
                        value != empty
                    else { continue }
                    failed[Write(key: key, value: value)] = isFailed ? id : nil
                }
            }
            if failed.isEmpty { break }
        }
        return failed
    }

    private static func violation(
        _ writer: OperationID,
        seenBy reader: OperationID,
        _ seen: KeyValue,
        in history: History
    ) -> Violation {
        func through(_ id: OperationID) -> String {
            let member = history.operations[id].member
            return member < 0 ? "" : " through \(history.members[Int(member)])"
        }
        let error = history.labels[Int(history.operations[writer].error)]
        return Violation(
            .failedTookEffect,
            "Operation \(writer) failed\(through(writer))"
                + (error.isEmpty ? "" : " with \"\(error)\"")
                + ", but operation \(reader)\(through(reader)) returned its write: "
                + "\(Wording(history: history).keyValue(seen)).",
            witness: [writer, reader],
            in: history
        )
    }
}
