import Basics
public import Histories

/// Multi-key and nested transactions, and reads at past, compacted and future revisions.
///
/// A branch that reads at a compacted or future revision must fail without any effect. It also
/// writes a key that nothing else writes, so the final reads expose any member that applied it.
public struct TransactionsWorkload: Workload {
    public enum Action: String, CaseIterable, Sendable {
        case list
        case write
        /// Comparisons, and reads and writes of several keys in both branches.
        case transaction = "txn"
        /// The same with transactions nested up to two levels deep.
        case nested
        /// Deletes a range of keys and reads the remaining ones.
        case deleteRange = "delete-range"
        case readPast = "read-past"
        case readCompacted = "read-compacted"
        /// Writes and reads at a past revision.
        case transactionPast = "txn-past"
        /// One branch writes and reads at a compacted revision.
        case transactionCompacted = "txn-compacted"
        /// One branch writes and reads at a future revision.
        case transactionFuture = "txn-future"
        case compact

        /// The default weight.
        public var weight: Int {
            switch self {
            case .list: 18
            case .write: 8
            case .transaction, .nested: 22
            case .readPast, .transactionPast: 8
            case .readCompacted, .transactionCompacted: 4
            case .deleteRange, .transactionFuture, .compact: 2
            }
        }
    }

    private static let prefix = "t/"
    /// Sorts after the numbered keys, so no range deletion includes it.
    private static let rejectedKey = "t/rejected"
    /// The number of revisions that a compaction keeps.
    private static let revisionsKept: Int64 = 20
    /// Beyond any revision that the store can reach while a request is in flight.
    private static let futureDistance: Int64 = 1_000_000_000

    private let options: WorkloadOptions
    private let actions: ActionTable<Action>
    private var clients: [ClientGenerator]
    private var known: KnownKeys
    private var open: [WorkloadOperation.Request?]
    /// The highest revision in any response.
    private var newest: Int64 = 1
    /// The highest revision of an acknowledged compaction.
    private var compacted: Int64 = 0
    /// The client whose request is being generated.
    private var client = 0
    /// The keys that the current branch writes; etcd rejects a branch that writes a key twice.
    private var written: [Int] = []

    public init(_ options: WorkloadOptions, clients: Int, seed: UInt64) {
        self.options = options
        self.actions = ActionTable(
            zip(Action.allCases, options.resolvedWeights).map { ($0, $1.weight) }
        )
        self.clients = ClientGenerator.all(clients: clients, options: options, seed: seed)
        self.known = KnownKeys(count: options.keys) { Array("\(Self.prefix)\($0)".utf8) }
        self.open = Array(repeating: nil, count: clients)
    }

    public mutating func next(client: Int, symbols: inout SymbolTable) -> WorkloadOperation {
        (self.client, self.written) = (client, [])
        let action = self.actions.draw(&self.clients[client].random)
        let request = self.request(action, &symbols)
        self.open[client] = request
        return WorkloadOperation(action.rawValue, request)
    }

    public mutating func completed(client: Int, result: WorkloadResult) {
        guard let request = self.open[client].take(), case .answered(let answer) = result else {
            return
        }
        self.newest = max(self.newest, answer.revision)
        switch request {
        case .compaction(let revision): self.compacted = max(self.compacted, revision)
        case .transaction(let transaction, _): self.known.learn(transaction, answer)
        case .nested(let tree):
            let steps = tree.executedSteps(succeeded: answer.succeeded, nested: answer.nested) ?? []
            self.known.learn(Transaction(success: steps, failure: steps), answer)
        default: return
        }
    }

    private mutating func request(
        _ action: Action,
        _ symbols: inout SymbolTable
    ) -> WorkloadOperation.Request {
        func read(_ step: Step) -> WorkloadOperation.Request {
            .transaction(Transaction(success: [step]), isSerializable: isSerializable)
        }
        let isSerializable = self.options.reads == .serializable
        let transaction: Transaction
        switch action {
        case .list: return read(self.list(at: 0, &symbols))
        case .readPast: return read(self.read(at: self.pastRevision(), &symbols))
        case .readCompacted: return read(self.read(at: self.compactedRevision(), &symbols))
        case .compact: return .compaction(revision: max(1, self.newest - Self.revisionsKept))
        case .nested: return .nested(self.nested(depth: 0, &symbols))
        case .write: transaction = Transaction(success: [self.write(&symbols)])
        case .transaction:
            transaction = Transaction(
                compares: self.compares(&symbols),
                success: self.branch(&symbols),
                failure: self.branch(&symbols)
            )
        case .deleteRange: transaction = self.deleteRange(&symbols)
        case .transactionPast:
            let steps = [self.write(&symbols), self.read(at: self.pastRevision(), &symbols)]
            transaction = Transaction(success: self.chance(0.5) ? steps : steps.reversed())
        case .transactionCompacted:
            transaction = self.failing(at: self.compactedRevision(), &symbols)
        case .transactionFuture:
            transaction = self.failing(at: self.newest + Self.futureDistance, &symbols)
        }
        return .transaction(transaction, isSerializable: false)
    }

    /// A transaction that fails if it takes the branch that reads at `revision`.
    private mutating func failing(at revision: Int64, _ symbols: inout SymbolTable) -> Transaction {
        let marker = self.put(symbols.intern(Self.rejectedKey), &symbols)
        let failing = [marker, self.read(at: revision, &symbols), self.write(&symbols)]
        if self.chance(0.4) { return Transaction(success: failing) }
        let (compares, other) = (self.compares(&symbols), self.branch(&symbols))
        return self.chance(0.5)
            ? Transaction(compares: compares, success: failing, failure: other)
            : Transaction(compares: compares, success: other, failure: failing)
    }

    private mutating func nested(depth: Int, _ symbols: inout SymbolTable) -> NestedTransaction {
        var branches: [[NestedTransaction.Item]] = []
        for _ in 0..<2 {
            if depth == 0 { self.written = [] }
            var items: [NestedTransaction.Item] = []
            for _ in 0..<(depth == 0 ? 1 + self.below(2) : self.below(3)) {
                let isPast = depth > 0 && self.chance(0.1)
                let step =
                    isPast ? self.read(at: self.anyRevision(), &symbols) : self.step(&symbols)
                items.append(.step(step))
            }
            if depth == 0 || depth == 1 && self.chance(0.3) {
                let inner = self.nested(depth: depth + 1, &symbols)
                items.insert(.transaction(inner), at: self.below(items.count + 1))
            }
            branches.append(items)
        }
        return NestedTransaction(
            compares: self.compares(&symbols),
            success: branches[0],
            failure: branches[1]
        )
    }

    private mutating func deleteRange(_ symbols: inout SymbolTable) -> Transaction {
        let (one, other) = (self.key(&symbols).symbol, self.key(&symbols).symbol)
        let (first, end) = symbols.isOrdered(one, before: other) ? (one, other) : (other, one)
        let deletion = Step.delete(
            key: first,
            rangeEnd: first == end ? nil : end,
            wantsPrevious: self.chance(0.5)
        )
        return Transaction(success: [deletion, self.list(at: 0, &symbols)])
    }
}

extension TransactionsWorkload {
    private mutating func branch(_ symbols: inout SymbolTable) -> [Step] {
        self.written = []
        return (0..<(1 + self.below(4))).map { _ in self.step(&symbols) }
    }

    private mutating func step(_ symbols: inout SymbolTable) -> Step {
        self.chance(0.6) ? self.write(&symbols) : self.read(at: 0, &symbols)
    }

    /// A put or delete of a random key, or a read of it if the branch already writes it.
    private mutating func write(_ symbols: inout SymbolTable) -> Step {
        let (number, key) = self.key(&symbols)
        if self.written.contains(number) { return .range(RangeStep(key: key)) }
        self.written.append(number)
        if self.chance(0.9) { return self.put(key, &symbols) }
        return .delete(key: key, rangeEnd: nil, wantsPrevious: self.chance(0.5))
    }

    private mutating func put(_ key: Symbol, _ symbols: inout SymbolTable) -> Step {
        let value = self.clients[self.client].value(symbols: &symbols)
        return .put(key: key, value: value, lease: 0, wantsPrevious: self.chance(0.5))
    }

    private mutating func read(at revision: Int64, _ symbols: inout SymbolTable) -> Step {
        if self.chance(0.25) { return self.list(at: revision, &symbols) }
        return .range(RangeStep(key: self.key(&symbols).symbol, revision: revision))
    }

    private func list(at revision: Int64, _ symbols: inout SymbolTable) -> Step {
        let range = KeyRange.prefix(Array(Self.prefix.utf8), symbols: &symbols)
        return .range(RangeStep(key: range.key, rangeEnd: range.end, revision: revision))
    }

    /// One or two comparisons with the last known state of a key; about half of the guards hold.
    private mutating func compares(_ symbols: inout SymbolTable) -> [Comparison] {
        (0..<(1 + self.below(2))).map { _ in
            let (number, key) = self.key(&symbols)
            let relations: [Comparison.Relation] = [.notEqual, .less, .greater]
            let relation = self.chance(0.7) ? .equal : relations[self.below(relations.count)]
            guard let known = self.known[number] else {
                return Comparison(key: key, target: .version, relation: relation)
            }
            return self.chance(0.5)
                ? Comparison(key: key, target: .value, relation: relation, value: known.value)
                : Comparison(
                    key: key,
                    target: .modRevision,
                    relation: relation,
                    number: known.modRevision
                )
        }
    }

    /// A recent revision, at or above the last acknowledged compaction.
    private mutating func pastRevision() -> Int64 {
        max(1, self.compacted, self.newest - Int64(self.below(2 * Int(Self.revisionsKept))))
    }

    /// A revision just below the last acknowledged compaction; 1 before the first one.
    private mutating func compactedRevision() -> Int64 {
        max(1, self.compacted - 1 - Int64(self.below(3)))
    }

    private mutating func anyRevision() -> Int64 {
        self.chance(0.7) ? self.pastRevision() : self.compactedRevision()
    }

    private mutating func key(_ symbols: inout SymbolTable) -> (number: Int, symbol: Symbol) {
        let number = self.below(self.options.keys)
        return (number, self.known.symbol(of: number, symbols: &symbols))
    }

    private mutating func below(_ bound: Int) -> Int {
        self.clients[self.client].random.below(bound)
    }

    private mutating func chance(_ probability: Double) -> Bool {
        self.clients[self.client].random.chance(probability)
    }
}
