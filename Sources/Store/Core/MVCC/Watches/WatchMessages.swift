import Basics

/// The outgoing watch responses.
///
/// The caller sends each stream's messages in order, then calls `removeAll`.
public struct WatchMessages: Sendable {
    /// An encoded `WatchResponse`: a range of `bytes`, followed by `events`.
    public struct Message: Equatable, Sendable {
        public var stream: UInt64
        public var range: Range<Int>
        /// Events that are shared with other messages, each a whole field; empty in a short message.
        public var events: ArraySlice<[UInt8]> = []
        /// The total size of `events`.
        public var eventBytes = 0
    }

    /// From this size on the events of a message are shared; copying is cheaper below it.
    private static var sharedBytesMin: Int { 1024 }
    /// The fixed overhead of one message, expressed as an equivalent number of copied bytes.
    private static var messageCost: Int { 512 }

    /// In the order in which they must be sent.
    public internal(set) var messages: [Message] = []
    /// The streams that were blocked for a message above the limit, and the size of its events.
    public internal(set) var withheld: [(stream: UInt64, bytes: Int)] = []
    private var writer = WireWriter()
    /// The size of the events encoded for synced watchers since the last `removeAll`.
    var encodedBytes = 0

    /// The unshared bytes of all messages, concatenated.
    public var bytes: [UInt8] { self.writer.bytes }

    /// The estimated work of encoding and sending the pending messages, in bytes.
    var cost: Int {
        self.writer.bytes.count + self.encodedBytes + self.messages.count * Self.messageCost
    }

    /// A copy of a whole message.
    public func encoded(_ message: Message) -> [UInt8] {
        message.events.reduce(into: Array(self.bytes[message.range])) { $0 += $1 }
    }

    /// Removes all messages, keeping the buffers' capacity.
    public mutating func removeAll() {
        self.messages.removeAll(keepingCapacity: true)
        if !self.withheld.isEmpty { self.withheld = [] }
        self.writer.removeAll()
        self.encodedBytes = 0
    }

    mutating func add(_ stream: UInt64, _ body: (inout WireWriter) -> Void) {
        let start = self.writer.bytes.count
        body(&self.writer)
        self.messages.append(Message(stream: stream, range: start..<self.writer.bytes.count))
    }

    /// Adds a message that ends with some events of a list.
    mutating func add(
        _ stream: UInt64,
        _ list: EventList,
        _ positions: Range<Int>,
        _ head: (inout WireWriter) -> Void
    ) {
        let byteCount = list.byteCount(positions)
        let isShared = byteCount >= Self.sharedBytesMin
        self.add(stream) { writer in
            head(&writer)
            guard !isShared else { return }
            for position in positions {
                let event = list.events[position]
                writer.raw(event.span)
            }
        }
        guard isShared else { return }
        // A slice keeps all events of the list alive.
        let events = list.events[positions]
        let isWhole = positions == list.events.indices
        self.messages[self.messages.count - 1].events = isWhole ? events : Array(events)[...]
        self.messages[self.messages.count - 1].eventBytes = byteCount
    }
}
