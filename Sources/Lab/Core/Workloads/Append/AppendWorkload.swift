import Basics
import Histories

/// Transactions of two to four steps that read lists and append unique elements to them.
///
/// A new key soon replaces each one. That keeps reads short, and some bugs need a row's first write.
struct AppendWorkload: Workload {
    private enum Action: String, CaseIterable { case mixed, read, append }

    static let weights = zip(Action.allCases, [80, 10, 10]).map {
        WorkloadOptions.Weight($0.rawValue, $1)
    }

    private let writesPerKey: Int
    private let actions: ActionTable<Action>
    private var clients: [ClientGenerator]
    /// The appends so far to each of the places that hold one key at a time.
    private var appends: [Int]

    init(_ options: WorkloadOptions, clients: Int, seed: UInt64) {
        self.writesPerKey = options.writesPerKey ?? 8
        self.actions = ActionTable(
            zip(Action.allCases, options.resolvedWeights).map { ($0, $1.weight) }
        )
        self.clients = ClientGenerator.all(clients: clients, options: options, seed: seed)
        self.appends = Array(repeating: 0, count: options.keys)
    }

    mutating func next(client: Int, symbols: inout SymbolTable) -> WorkloadOperation {
        let action = self.actions.draw(&self.clients[client].random)
        var steps: [ValueStep] = []
        for verb in Self.verbs(of: action, &self.clients[client].random) {
            let place = self.clients[client].random.below(self.appends.count)
            let generation = self.appends[place] / self.writesPerKey
            var step = ValueStep(
                verb,
                key: symbols.intern("k\(generation * self.appends.count + place)")
            )
            if verb.isWrite {
                step.value = self.clients[client].value(symbols: &symbols)
                self.appends[place] += 1
            }
            steps.append(step)
        }
        return WorkloadOperation(action.rawValue, .values(steps))
    }

    func completed(client: Int, result: WorkloadResult) {}

    private static func verbs(of action: Action, _ random: inout SeededRandom) -> [Verb] {
        let count = 2 + random.below(3)
        switch action {
        case .read: return Array(repeating: .readList, count: count)
        case .append: return Array(repeating: .append, count: count)
        case .mixed:
            // Any pattern of bits but all zeros and all ones.
            let pattern = 1 + random.below((1 << count) - 2)
            return (0..<count).map { (pattern >> $0).isMultiple(of: 2) ? .readList : .append }
        }
    }
}
