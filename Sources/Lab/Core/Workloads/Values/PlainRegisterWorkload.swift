import Basics
package import Histories

/// Reads, writes and compare-and-set by value, on registers without revisions.
package struct PlainRegisterWorkload: Workload {
    package static let weights = [
        WorkloadOptions.Weight("read", 45), .init("write", 30), .init("cas", 25),
    ]

    private let keys: Int
    private let actions: ActionTable<Verb>
    private var clients: [ClientGenerator]
    private var open: [ValueStep?]
    /// The value of each register that was last read or written.
    private var latest: [Symbol: Symbol] = [:]

    package init(_ options: WorkloadOptions, clients: Int, seed: UInt64) {
        self.keys = options.keys
        self.actions = ActionTable(
            zip([.read, .write, .cas], options.resolvedWeights).map { ($0, $1.weight) }
        )
        self.clients = ClientGenerator.all(clients: clients, options: options, seed: seed)
        self.open = Array(repeating: nil, count: clients)
    }

    package mutating func next(client: Int, symbols: inout SymbolTable) -> WorkloadOperation {
        let verb = self.actions.draw(&self.clients[client].random)
        let key = symbols.intern("r\(self.clients[client].random.below(self.keys))")
        var step = ValueStep(verb, key: key)
        if verb.isWrite { step.value = self.clients[client].value(symbols: &symbols) }
        if verb == .cas {
            step.expected = self.latest[key]
            if step.expected == nil { step.verb = .write }
        }
        self.open[client] = step
        return WorkloadOperation(step.verb.name, .values([step]))
    }

    package mutating func completed(client: Int, result: WorkloadResult) {
        guard let step = self.open[client].take(), case .valuesAnswered(let answer) = result,
            answer.matched
        else { return }
        self.latest[step.key] = step.value ?? answer.values.first?.first
    }
}
