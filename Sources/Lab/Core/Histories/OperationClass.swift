/// How a report counts an operation.
package enum OperationClass: Int, Sendable {
    /// A request that goes through consensus: a put, a delete, or a transaction with one in either
    /// branch, whichever was taken. Its acknowledgement shows that the cluster takes writes.
    case write
    /// A linearizable read.
    case read
    /// A serializable read, which a member answers alone: no sign of an available cluster.
    case serializableRead
    /// Anything else, such as a compaction.
    case other
}

extension History {
    package func operationClass(_ operation: Operation) -> OperationClass {
        if operation.kind == .values {
            return self.valueSteps(of: operation).contains(where: \.verb.isWrite) ? .write : .read
        }
        guard operation.kind == .transaction else { return .other }
        if self.writes(operation.success) || self.writes(operation.failure) { return .write }
        return operation.isSerializable ? .serializableRead : .read
    }

    /// Whether the request never left, and so says nothing about the store.
    package func wasWithheld(_ operation: Operation) -> Bool {
        operation.outcome == .fail && self.errorKind(of: operation) == .notSent
    }

    /// Whether an operation was acknowledged and changed data.
    package func wrote(_ operation: Operation) -> Bool {
        guard operation.outcome == .ok else { return false }
        if operation.kind == .values {
            return operation.succeeded && self.operationClass(operation) == .write
        }
        let steps = self.steps[operation.succeeded ? operation.success : operation.failure]
        return zip(steps, self.results[operation.results]).contains { step, result in
            switch step {
            case .put: true
            case .delete: result.count > 0
            case .range: false
            }
        }
    }

    private func writes(_ range: Range<Int>) -> Bool {
        for position in range {
            switch self.steps[position] {
            case .put, .delete: return true
            case .range: continue
            }
        }
        return false
    }
}
