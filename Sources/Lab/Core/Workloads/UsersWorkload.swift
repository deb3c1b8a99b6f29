import Basics
public import Histories

/// Clients that use keys as one user or another, and in between change as root what those may do.
///
/// The keys lie in three ranges side by side, so that a list can need several roles together.
public struct UsersWorkload: Workload {
    public enum Action: String, CaseIterable, Sendable {
        /// Takes a role one step further; see `RoleLives`.
        case change
        case read
        case list
        case write
        /// Writes a key and asks for what was there, which is to read it.
        case swap
        case delete
        /// Compares one key, and writes a second or reads a third.
        case txn

        /// How often it is drawn unless told otherwise.
        public var weight: Int {
            switch self {
            case .change: 16
            case .read: 28
            case .list: 8
            case .write: 28
            case .swap: 6
            case .delete: 2
            case .txn: 12
            }
        }
    }

    /// Who must exist before it begins, without any role.
    public static let users = ["ann", "bob"]
    /// Where the ranges begin, and the last one ends.
    private static let borders = ["u/a", "u/b", "u/c", "u/d"]

    private let options: WorkloadOptions
    private let actions: ActionTable<Action>
    private var generators: [ClientGenerator]
    private var roles = RoleLives()

    public init(_ options: WorkloadOptions, clients: Int, seed: UInt64) {
        self.options = options
        self.actions = ActionTable(
            zip(Action.allCases, options.resolvedWeights).map { ($0, $1.weight) }
        )
        self.generators = ClientGenerator.all(clients: clients, options: options, seed: seed)
    }

    public mutating func next(client: Int, symbols: inout SymbolTable) -> WorkloadOperation {
        var generator = self.generators[client]
        defer { self.generators[client] = generator }
        var action = self.actions.draw(&generator.random)
        let user = Self.users[generator.random.below(Self.users.count)]
        if action == .change {
            let range = Self.range(&generator.random, &symbols)
            if let change = self.roles.next(by: client, offering: user, range, &generator.random) {
                return WorkloadOperation(action.rawValue, .access(change))
            }
            action = .read
        }
        let isSerializable = self.options.reads == .serializable && [.read, .list].contains(action)
        let transaction = self.transaction(action, &generator, &symbols)
        return WorkloadOperation(
            action.rawValue,
            .transaction(transaction, isSerializable: isSerializable),
            as: user
        )
    }

    public mutating func completed(client: Int, result: WorkloadResult) {
        self.roles.completed(by: client, result)
    }

    private func transaction(
        _ action: Action,
        _ generator: inout ClientGenerator,
        _ symbols: inout SymbolTable
    ) -> Transaction {
        func key() -> Symbol {
            let number = generator.random.below(self.options.keys)
            return symbols.intern("\(Self.borders[number % (Self.borders.count - 1)])/\(number)")
        }
        func put(wantsPrevious: Bool = false) -> Step {
            .put(
                key: key(),
                value: generator.value(symbols: &symbols),
                lease: 0,
                wantsPrevious: wantsPrevious
            )
        }
        switch action {
        case .read, .change: return Transaction(success: [.range(RangeStep(key: key()))])
        case .list:
            let range = Self.range(&generator.random, &symbols)
            return Transaction(success: [.range(RangeStep(key: range.key, rangeEnd: range.end))])
        case .write, .swap: return Transaction(success: [put(wantsPrevious: action == .swap)])
        case .delete:
            return Transaction(success: [.delete(key: key(), rangeEnd: nil, wantsPrevious: false)])
        case .txn:
            return Transaction(
                compares: [Comparison(key: key(), target: .version, relation: .greater)],
                success: [put()],
                failure: [.range(RangeStep(key: key()))]
            )
        }
    }

    /// One of the ranges, or two that are neighbours.
    private static func range(
        _ random: inout SeededRandom,
        _ symbols: inout SymbolTable
    ) -> KeyRange {
        let width = 1 + random.below(2)
        let first = random.below(Self.borders.count - width)
        return KeyRange(
            key: symbols.intern(Self.borders[first]),
            end: symbols.intern(Self.borders[first + width])
        )
    }
}
