/// A watch that was recorded, and that its client may open.
public struct WatchOrder: Hashable, Sendable {
    /// The client whose watch it is; its number is the watch's process in the history, which stays
    /// the same whatever becomes of the client's operations.
    public var client: Int
    /// The member it watches through, a position in the history's members.
    public var member: Int16
    public var slot: Int
    /// Which of the client's watches it is, counted over all slots.
    public var number: Int32
}

/// Which watch stands in each slot of each client, and how many each client has asked for.
public struct WatchRegister: Sendable {
    private struct Slot: Hashable {
        var client: Int
        var slot: Int
    }

    private var counts: [Int: Int32] = [:]
    private var current: [Slot: Int32] = [:]

    public init() {}

    /// Gives a slot to a new watch.
    public mutating func open(client: Int, member: Int16, slot: Int) -> WatchOrder {
        let number = self.counts[client, default: 0]
        self.counts[client] = number + 1
        self.current[Slot(client: client, slot: slot)] = number
        return WatchOrder(client: client, member: member, slot: slot, number: number)
    }

    public mutating func cancel(client: Int, slot: Int) {
        self.current[Slot(client: client, slot: slot)] = nil
    }

    /// The watches that have a slot, in a fixed order.
    public var all: [(client: Int, number: Int32)] {
        self.current.map { (client: $0.key.client, number: $0.value) }.sorted { $0 < $1 }
    }

    /// Whether a watch still has its slot, so that its workload wants to hear of it.
    public func isCurrent(_ order: WatchOrder) -> Bool {
        self.current[Slot(client: order.client, slot: order.slot)] == order.number
    }
}
