import Basics
package import Histories

/// The workloads of a system, which need no revisions: registers, and sets that only grow.
///
/// A set is a key: a put adds its value to the set, and a read returns a key-value for each element.
struct ValueWorkload: Workload {
    static let registerWeights = [
        WorkloadOptions.Weight("read", 45), .init("write", 30), .init("cas", 25),
    ]
    static let setWeights = [WorkloadOptions.Weight("add", 90), .init("list", 10)]
    /// Adds move on to a new set after so many, which keeps a read small however long the run is.
    static let setSize = 100

    private let options: WorkloadOptions
    private let actions: ActionTable<String>
    private var clients: [ClientDrawing]
    private var open: [Transaction?]
    /// The value of each register that was last read or written.
    private var latest: [Symbol: Symbol] = [:]
    private var adds = 0

    init(_ options: WorkloadOptions, clients: Int, seed: UInt64) {
        self.options = options
        self.actions = ActionTable(options.resolvedWeights.map { ($0.action, $0.weight) })
        self.clients = ClientDrawing.all(clients: clients, options: options, seed: seed)
        self.open = Array(repeating: nil, count: clients)
    }

    mutating func next(client: Int, symbols: inout SymbolTable) -> WorkloadOperation {
        var action = self.actions.draw(&self.clients[client].random)
        let number = self.clients[client].random.below(self.options.keys)
        if action == "add" { self.adds += 1 }
        // Half of the lists read the set before the current one.
        let set = max(0, self.adds / Self.setSize - (action == "list" ? number % 2 : 0))
        let key = symbols.intern(self.options.kind == .set ? "s\(set)" : "r\(number)")
        if action == "cas", self.latest[key] == nil { action = "write" }
        var transaction = Transaction(success: [.range(RangeStep(key: key))])
        if action != "read", action != "list" {
            let value = self.clients[client].value(symbols: &symbols)
            transaction.success = [.put(key: key, value: value, lease: 0, wantsPrevious: false)]
        }
        if action == "cas" {
            transaction.compares = [Comparison(key: key, target: .value, value: self.latest[key])]
        }
        self.open[client] = transaction
        return WorkloadOperation(action, .transaction(transaction, isSerializable: false))
    }

    mutating func completed(client: Int, result: WorkloadResult) {
        guard let transaction = self.open[client].take(), case .answered(let answer) = result,
            answer.succeeded
        else { return }
        switch transaction.success[0] {
        case .put(let key, let value, _, _): self.latest[key] = value
        case .range(let range):
            self.latest[range.key] = answer.results.first?.keyValues.first?.value
        case .delete: break
        }
    }
}

extension WorkloadOperation {
    /// Reads one register or one set.
    package static func read(_ key: Symbol, label: String) -> WorkloadOperation {
        WorkloadOperation(
            label,
            .transaction(Transaction(success: [.range(RangeStep(key: key))]), isSerializable: false)
        )
    }
}
