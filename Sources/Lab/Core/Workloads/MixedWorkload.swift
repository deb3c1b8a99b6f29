import Histories

/// Several workloads on one store; the clients take them in turn.
struct MixedWorkload: Workload {
    private var parts: [any Workload]

    /// Every part numbers all clients, so that values stay unique.
    init(_ options: WorkloadOptions, clients: Int, seed: UInt64) {
        var resolved = options
        resolved.weights = options.resolvedWeights
        self.parts = resolved.parts.map { $0.workload(clients: clients, seed: seed) }
    }

    mutating func next(client: Int, symbols: inout SymbolTable) -> WorkloadOperation {
        self.parts[client % self.parts.count].next(client: client, symbols: &symbols)
    }

    mutating func completed(client: Int, result: WorkloadResult) {
        self.parts[client % self.parts.count].completed(client: client, result: result)
    }

    mutating func watched(client: Int, slot: Int, _ notice: WatchNotice) {
        self.parts[client % self.parts.count].watched(client: client, slot: slot, notice)
    }
}
