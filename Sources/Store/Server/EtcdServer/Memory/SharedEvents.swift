import GRPCTransport

/// The shares of the events that paused watch streams got in one turn, so that the budget counts them once.
struct SharedEvents {
    /// The turn holds all of its events, so their addresses are unique.
    private struct Identity: Hashable {
        let firstAddress: Int
        let bytes: Int
    }

    /// What the array of one event takes beside its bytes.
    private static let eventOverhead = 96

    private var shares: [Identity: ResponseShare] = [:]

    mutating func share(of events: SharedBytes, in budget: ResponseBudget) -> ResponseShare {
        let address = events.blocks.first?.withUnsafeBytes { Int(bitPattern: $0.baseAddress) }
        let identity = Identity(firstAddress: address ?? 0, bytes: events.count)
        if let share = self.shares[identity] { return share }
        let memory = events.count + events.blocks.count * Self.eventOverhead
        let share = budget.share(ofMemory: memory, for: .watch)
        self.shares[identity] = share
        return share
    }
}
