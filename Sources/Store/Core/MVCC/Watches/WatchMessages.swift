import Basics

/// What watchers are to be told.
///
/// The shell sends the messages of a stream in their order and then calls `removeAll`.
public struct WatchMessages: Sendable {
    /// An encoded `WatchResponse`: a range of `bytes`, followed by `events`.
    public struct Message: Equatable, Sendable {
        public var stream: UInt64
        public var range: Range<Int>
        /// Events that are shared with other messages, each a whole field; empty in a short message.
        public var events: ArraySlice<[UInt8]> = []
        /// The sum of their lengths.
        public var eventBytes = 0
    }

    /// From this size on the events of a message are shared; copying is cheaper below it.
    private static var sharedBytesMin: Int { 1024 }
    /// What handling one message costs, in bytes that could be copied meanwhile.
    private static var messageCost: Int { 512 }

    /// In the order in which they must leave.
    public internal(set) var messages: [Message] = []
    private var writer = WireWriter()
    /// Bytes of the events that were encoded for these messages as their transactions were applied.
    var encodedBytes = 0

    /// The bytes that are not shared, of one message after the other.
    public var bytes: [UInt8] { self.writer.bytes }

    /// The work that went into the messages and that sending them takes, in bytes.
    var cost: Int {
        self.writer.bytes.count + self.encodedBytes + self.messages.count * Self.messageCost
    }

    /// A copy of a whole message.
    public func encoded(_ message: Message) -> [UInt8] {
        message.events.reduce(into: Array(self.bytes[message.range])) { $0 += $1 }
    }

    /// Forgets all messages, and keeps the room.
    public mutating func removeAll() {
        self.messages.removeAll(keepingCapacity: true)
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
        self.messages[self.messages.count - 1].events = list.events[positions]
        self.messages[self.messages.count - 1].eventBytes = byteCount
    }
}
