/// The structure of an operation with nested transactions.
///
/// The operation's own columns stay flat. `compares` is the outermost guard. `success` and `failure`
/// hold every step that their branch may run. A response narrows the branch taken to the steps that
/// ran, so an answered operation has one result for each step, like any other.
public struct NestedCall: Hashable, Sendable {
    /// Positions in `History.comparisons` and `History.steps`.
    public typealias Tree = TransactionTree<Range<Int>, Int>

    public var tree: Tree
    /// Whether the guard of each nested transaction that ran held, in execution order.
    public var outcomes: [Bool] = []
}

extension History {
    /// The structure of an operation with nested transactions; nil for other operations.
    public func nestedCall(of operation: Operation) -> NestedCall? {
        guard operation.kind == .transaction, operation.argument > 0 else { return nil }
        return self.nestedCalls[Int(operation.argument) - 1]
    }

    /// The positions of all comparisons of an operation, including nested ones.
    public func allCompares(of operation: Operation) -> [Int] {
        guard let call = self.nestedCall(of: operation) else { return Array(operation.compares) }
        return Array(call.tree.allCompares.joined())
    }

    /// Appends a request with nested transactions that is about to be sent.
    public mutating func invoke(
        process: Int32,
        member: Int16,
        label: UInt16,
        nested transaction: NestedTransaction,
        at time: Int64
    ) -> OperationID {
        var operation = Operation(process: process, member: member, label: label, call: time)
        operation.compares = self.store(transaction.compares)
        let start = self.steps.count
        let success = self.store(transaction.success)
        operation.success = start..<self.steps.count
        let failure = self.store(transaction.failure)
        operation.failure = operation.success.upperBound..<self.steps.count
        self.attach(success: success, failure: failure, to: &operation)
        self.operations.append(operation)
        return self.operations.count - 1
    }

    mutating func attach(
        success: [NestedCall.Tree.Item],
        failure: [NestedCall.Tree.Item],
        to operation: inout Operation
    ) {
        let tree = NestedCall.Tree(compares: operation.compares, success: success, failure: failure)
        self.nestedCalls.append(NestedCall(tree: tree))
        operation.argument = Int64(self.nestedCalls.count)
    }

    /// Narrows the branch taken to the steps that ran; false if the outcomes do not match the request.
    @discardableResult
    mutating func resolve(_ id: OperationID, succeeded: Bool, nested outcomes: [Bool]) -> Bool {
        guard let call = self.nestedCall(of: self.operations[id]) else { return outcomes.isEmpty }
        self.nestedCalls[Int(self.operations[id].argument) - 1].outcomes = outcomes
        guard let positions = call.tree.executedSteps(succeeded: succeeded, nested: outcomes) else {
            return false
        }
        let start = self.steps.count
        let executed = positions.map { self.steps[$0] }
        self.steps += executed
        if succeeded {
            self.operations[id].success = start..<self.steps.count
        } else {
            self.operations[id].failure = start..<self.steps.count
        }
        return true
    }

    private mutating func store(_ compares: [Comparison]) -> Range<Int> {
        self.comparisons += compares
        return (self.comparisons.count - compares.count)..<self.comparisons.count
    }

    private mutating func store(_ items: [NestedTransaction.Item]) -> [NestedCall.Tree.Item] {
        items.map { item in
            switch item {
            case .step(let step):
                self.steps.append(step)
                return .step(self.steps.count - 1)
            case .transaction(let inner):
                return .transaction(
                    NestedCall.Tree(
                        compares: self.store(inner.compares),
                        success: self.store(inner.success),
                        failure: self.store(inner.failure)
                    )
                )
            }
        }
    }
}
