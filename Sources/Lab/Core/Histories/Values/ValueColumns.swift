/// The steps and the results of a history's operations of the kind `values`, in flat arrays.
struct ValueColumns: Sendable {
    /// The steps of each operation, by `Operation.argument`.
    var calls: [Extent] = []
    var steps: [ValueStep] = []
    /// The result of each step, in `returned`.
    var results: [Extent] = []
    var returned: [Symbol] = []
    var hasTransactions = false
}

extension History {
    /// Whether any operation is a transaction of `ValueStep`s.
    package var hasValueTransactions: Bool { self.valueColumns.hasTransactions }

    /// The verb of its first `ValueStep`; nil if it has none.
    package var firstVerb: Verb? { self.valueColumns.steps.first?.verb }

    /// Nil for a request to etcd's API.
    func encoding(of operation: Operation) -> Verb.Encoding? {
        self.valueSteps(of: operation).first?.verb.encoding
    }

    package func isValueTransaction(_ operation: Operation) -> Bool {
        self.valueSteps(of: operation).first?.verb.isTransactional ?? false
    }

    /// The steps of an operation; empty for a request to etcd's API.
    public func valueSteps(of operation: Operation) -> ArraySlice<ValueStep> {
        guard operation.kind == .values else { return [] }
        return self.valueColumns.steps[self.valueColumns.calls[Int(operation.argument)].range]
    }

    /// The values that a step returned, by its index in `valueSteps(of:)`.
    public func values(ofStep index: Int) -> ArraySlice<Symbol> {
        self.valueColumns.returned[self.valueColumns.results[index].range]
    }

    /// Appends an operation that is about to be sent.
    public mutating func invoke(
        process: Int32,
        member: Int16,
        label: UInt16,
        steps: [ValueStep],
        at time: Int64
    ) -> OperationID {
        let start = self.valueColumns.steps.count
        self.valueColumns.steps += steps
        if steps.contains(where: \.verb.isTransactional) {
            self.valueColumns.hasTransactions = true
        }
        self.valueColumns.results += repeatElement(Extent(), count: steps.count)
        self.valueColumns.calls.append(Extent(start..<start + steps.count))
        let call = Int64(self.valueColumns.calls.count - 1)
        return self.invoke(.values, call, process, member, label, at: time)
    }

    public mutating func complete(_ id: OperationID, with answer: ValueAnswer, at time: Int64) {
        let steps = self.valueSteps(of: self.operations[id]).indices
        for (step, values) in zip(steps, answer.values) {
            let start = self.valueColumns.returned.count
            self.valueColumns.returned += values
            self.valueColumns.results[step] = Extent(start..<start + values.count)
        }
        self.complete(id, outcome: .ok, error: 0, at: time)
        self.operations[id].succeeded = answer.matched
        self.operations[id].term = answer.term
    }
}
