import Basics
import Histories

/// Adds unique elements to sets that only grow, and reads the sets.
struct SetWorkload: Workload {
    static let weights = [WorkloadOptions.Weight("add", 90), .init("list", 10)]
    /// Adds move on to a new set after so many, which keeps a read small however long the run is.
    static let setSize = 100

    private let keys: Int
    private let writesPerKey: Int
    private let actions: ActionTable<Verb>
    private var clients: [ClientGenerator]
    private var adds = 0

    init(_ options: WorkloadOptions, clients: Int, seed: UInt64) {
        self.keys = options.keys
        self.writesPerKey = options.writesPerKey ?? Self.setSize
        self.actions = ActionTable(
            zip([.add, .list], options.resolvedWeights).map { ($0, $1.weight) }
        )
        self.clients = ClientGenerator.all(clients: clients, options: options, seed: seed)
    }

    mutating func next(client: Int, symbols: inout SymbolTable) -> WorkloadOperation {
        let verb = self.actions.draw(&self.clients[client].random)
        let number = self.clients[client].random.below(self.keys)
        if verb == .add { self.adds += 1 }
        // Half of the lists read the set before the current one.
        let age = verb == .list ? number % 2 : 0
        var step = ValueStep(
            verb,
            key: symbols.intern("s\(max(0, self.adds / self.writesPerKey - age))")
        )
        if verb == .add { step.value = self.clients[client].value(symbols: &symbols) }
        return WorkloadOperation(verb.name, .values([step]))
    }

    func completed(client: Int, result: WorkloadResult) {}
}
