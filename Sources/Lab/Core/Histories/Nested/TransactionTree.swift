/// A transaction whose branches may contain further transactions.
///
/// etcd evaluates all comparisons, including nested ones, against the state before the outermost
/// transaction. The comparisons therefore select one flat list of steps before any step runs.
public struct TransactionTree<Guard: Hashable & Sendable, Leaf: Hashable & Sendable>: Hashable,
    Sendable
{
    public enum Item: Hashable, Sendable {
        case step(Leaf)
        case transaction(TransactionTree)
    }

    public var compares: Guard
    public var success: [Item]
    public var failure: [Item]

    public init(compares: Guard, success: [Item], failure: [Item] = []) {
        self.compares = compares
        self.success = success
        self.failure = failure
    }

    /// The steps that run; `holds` is called for each transaction reached, in execution order.
    public func executedSteps(holds: (Guard) -> Bool) -> [Leaf] {
        var steps: [Leaf] = []
        for item in holds(self.compares) ? self.success : self.failure {
            switch item {
            case .step(let step): steps.append(step)
            case .transaction(let inner): steps += inner.executedSteps(holds: holds)
            }
        }
        return steps
    }

    /// The steps that ran according to a response; nil if its outcomes do not match the tree.
    public func executedSteps(succeeded: Bool, nested: [Bool]) -> [Leaf]? {
        let outcomes = [succeeded] + nested
        var used = 0
        let steps = self.executedSteps { _ in
            used += 1
            return used <= outcomes.count && outcomes[used - 1]
        }
        return used == outcomes.count ? steps : nil
    }

    /// The comparisons of this transaction and of all nested ones.
    var allCompares: [Guard] {
        (self.success + self.failure).reduce(into: [self.compares]) { all, item in
            if case .transaction(let inner) = item { all += inner.allCompares }
        }
    }
}

/// A request with nested transactions, before it is sent.
public typealias NestedTransaction = TransactionTree<[Comparison], Step>
