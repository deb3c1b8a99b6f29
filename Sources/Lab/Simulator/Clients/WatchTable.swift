import WorkloadMessages

/// The watches of all clients: each is a stream of its own, on a connection that keeps the order of
/// what it carries, and that breaks when it loses something.
struct WatchTable {
    /// Where a stream is with the member.
    enum Member: Hashable {
        /// The request for it is on its way.
        case comes
        /// The process that lived then has it.
        case has(life: UInt32)
        case isGone
    }

    struct Stream {
        var order: WatchOrder
        var node: Int
        var member = Member.comes
        /// Whether the client reads it.
        var isRead = true
        /// The member's id of the watch; nil until it said that the watch stands.
        var watchID: Int64?
        /// Whether it lost something, which the ends learn when they can be reached again.
        var isTorn = false
        /// How many messages the client has yet to read, and whether the member knows them to be too
        /// many.
        var unread = 0
        var isFull = false
        var owesProgress = false
        var startRevision: Int64 = 0
        /// When the last message arrives at the member, and at the client.
        var lastRequest: Int64 = 0
        var lastResponse: Int64 = 0
    }

    enum Content {
        // To the member.
        case request([UInt8])
        /// The client has read, and takes more.
        case room
        /// The client is gone.
        case closed

        // To the client.
        case response([UInt8])
        /// The connection broke, or the member refused.
        case lost(String)
        /// Not a message: the client will not wait longer for the watch to stand.
        case late
    }

    struct Message {
        var stream: Int
        var content: Content
    }

    private var streams: [Stream] = []
    /// Those that an end still has, in the order in which they were opened.
    private(set) var open: [Int] = []
    private var messages: [Message?] = []
    private var free: [Int32] = []

    subscript(_ stream: Int) -> Stream {
        get { self.streams[stream] }
        _modify { yield &self.streams[stream] }
    }

    /// Opens a stream, and returns its number, which no other will have.
    mutating func add(_ stream: Stream) -> Int {
        self.streams.append(stream)
        self.open.append(self.streams.count - 1)
        return self.streams.count - 1
    }

    /// Forgets a stream that neither end has any more.
    mutating func settle(_ stream: Int) {
        guard !self.streams[stream].isRead, self.streams[stream].member == .isGone else { return }
        self.open.removeAll { $0 == stream }
    }

    /// Keeps a message that is on its way; returns its handle.
    mutating func take(_ message: Message) -> Int32 {
        if let handle = self.free.popLast() {
            self.messages[Int(handle)] = message
            return handle
        }
        self.messages.append(message)
        return Int32(self.messages.count - 1)
    }

    func stream(of handle: Int32) -> Int? { self.messages[Int(handle)]?.stream }

    mutating func remove(_ handle: Int32) -> Message? {
        var message: Message?
        swap(&message, &self.messages[Int(handle)])
        if message != nil { self.free.append(handle) }
        return message
    }
}
