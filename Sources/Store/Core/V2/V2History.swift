/// The last events, for watches that begin in the past.
struct V2History: Equatable, Sendable {
    static let capacity = 1_000
    /// etcd has no such limit; a thousand of the largest values, each with the one before, are 3 GB.
    private static let bytesMax = 32 << 20

    private(set) var events: ArraySlice<V2Event> = []
    private(set) var bytes = 0

    mutating func add(_ event: V2Event) {
        self.events.append(event)
        self.bytes += event.bytes
        while self.events.count > Self.capacity
            || self.bytes > Self.bytesMax && self.events.count > 1
        {
            self.bytes -= self.events[self.events.startIndex].bytes
            // A slice keeps what it has dropped until it grows, which may be a thousand events later.
            self.events[self.events.startIndex] = V2Event(action: .set, node: V2NodeView())
            self.events.removeFirst()
        }
    }
}
