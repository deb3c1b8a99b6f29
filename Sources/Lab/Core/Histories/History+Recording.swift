/// A key-value request before it is sent.
public struct Transaction: Hashable, Sendable {
    /// Its guard; empty for requests that always do the same.
    public var compares: [Comparison]
    public var success: [Step]
    public var failure: [Step]

    public init(compares: [Comparison] = [], success: [Step], failure: [Step] = []) {
        self.compares = compares
        self.success = success
        self.failure = failure
    }
}

public struct TransactionAnswer: Hashable, Sendable {
    /// What one executed step returned, with its keys.
    public struct Result: Hashable, Sendable {
        /// A range's keys, or a write's previous ones.
        public var keyValues: [KeyValue]
        /// As in `StepResult.count`.
        public var count: Int64
        public var more: Bool

        public init(keyValues: [KeyValue] = [], count: Int64 = 0, more: Bool = false) {
            self.keyValues = keyValues
            self.count = count
            self.more = more
        }
    }

    /// The store revision in the header.
    public var revision: Int64
    public var term: Int64
    /// Which branch was taken; true without a guard.
    public var succeeded: Bool
    /// One for each step that ran, including the steps of nested transactions.
    public var results: [Result]
    /// Whether the guard of each nested transaction that ran held, in execution order.
    public var nested: [Bool]

    public init(
        revision: Int64,
        term: Int64,
        succeeded: Bool = true,
        results: [Result],
        nested: [Bool] = []
    ) {
        self.nested = nested
        self.revision = revision
        self.term = term
        self.succeeded = succeeded
        self.results = results
    }
}

extension History {
    /// Appends a request as it is about to leave; until it is completed its outcome is `info`.
    public mutating func invoke(
        process: Int32,
        member: Int16,
        label: UInt16,
        transaction: Transaction,
        isSerializable: Bool = false,
        user: String? = nil,
        at time: Int64
    ) -> OperationID {
        var operation = Operation(
            process: process,
            member: member,
            label: label,
            isSerializable: isSerializable,
            call: time
        )
        if let user { operation.user = self.label(user) }
        operation.compares = self.append(contentsOf: transaction.compares, to: \.comparisons)
        operation.success = self.append(contentsOf: transaction.success, to: \.steps)
        operation.failure = self.append(contentsOf: transaction.failure, to: \.steps)
        self.operations.append(operation)
        return self.operations.count - 1
    }

    /// Appends a compaction as it is about to leave.
    public mutating func invoke(
        process: Int32,
        member: Int16,
        label: UInt16,
        compactingTo revision: Int64,
        at time: Int64
    ) -> OperationID {
        self.invoke(.compaction, revision, process, member, label, at: time)
    }

    public mutating func complete(
        _ id: OperationID,
        with answer: TransactionAnswer,
        at time: Int64
    ) {
        self.resolve(id, succeeded: answer.succeeded, nested: answer.nested)
        let start = self.results.count
        for result in answer.results {
            let keyValues = self.append(contentsOf: result.keyValues, to: \.keyValues)
            self.results.append(
                StepResult(keyValues: keyValues, count: result.count, more: result.more)
            )
        }
        self.acknowledge(id, revision: answer.revision, term: answer.term, at: time)
        self.operations[id].succeeded = answer.succeeded
        self.operations[id].results = start..<self.results.count
    }

    /// Records an end without content: `fail` when the request surely did nothing, `info` when nobody
    /// knows, `ok` for a change of roles.
    ///
    /// An unknown outcome keeps `ret` at its maximum, whenever the client gave up: the request may
    /// take effect long after.
    public mutating func complete(
        _ id: OperationID,
        outcome: Outcome,
        error: UInt16,
        at time: Int64
    ) {
        self.operations[id].isOpen = false
        self.operations[id].outcome = outcome
        self.operations[id].error = error
        self.operations[id].ret = outcome == .info ? .max : time
        self.operations[id].completion = time
        guard outcome == .info, time <= self.operations[id].call else { return }
        // A history may give the call's time for an unknown end. Any error but a timeout may have come at once.
        if ![.noError, .simulatedTimeout].contains(self.errorKind(of: self.operations[id])) {
            self.operations[id].completion = self.operations[id].call + 1
        }
    }

    /// Appends a request that is no transaction; see `Operation.argument`.
    mutating func invoke(
        _ kind: OperationKind,
        _ argument: Int64,
        _ process: Int32,
        _ member: Int16,
        _ label: UInt16,
        at time: Int64
    ) -> OperationID {
        self.operations.append(
            Operation(
                process: process,
                member: member,
                kind: kind,
                label: label,
                call: time,
                argument: argument
            )
        )
        return self.operations.count - 1
    }

    /// Records a successful response with its header.
    mutating func acknowledge(_ id: OperationID, revision: Int64, term: Int64, at time: Int64) {
        self.complete(id, outcome: .ok, error: 0, at: time)
        self.operations[id].revision = revision
        self.operations[id].term = term
    }

    private mutating func append<Element>(
        contentsOf new: [Element],
        to array: WritableKeyPath<History, [Element]>
    ) -> Range<Int> {
        let start = self[keyPath: array].count
        self[keyPath: array].append(contentsOf: new)
        return start..<self[keyPath: array].count
    }
}
