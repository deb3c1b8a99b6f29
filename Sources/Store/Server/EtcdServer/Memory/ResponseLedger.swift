import GRPCTransport

/// The bytes that responses hold, and the rules for admitting more.
///
/// Each kind of response has an account for each connection. An account may grow while it holds less than a
/// quarter of the room that is left, so that frozen connections leave room for the others. Lists last long,
/// so they leave the last quarter of the budget to the reads that are sent whole.
package struct ResponseLedger {
    package enum Kind: Sendable {
        case smallRead, largeRead
        /// A read that is sent in chunks: as one message, or by `RangeStream`.
        case list, streamedList
        case write, watch

        /// The kind of a read's response that is sent whole.
        init(wholeReadOf bytes: Int) {
            self = bytes > ResponseLedger.smallBytesMax ? .largeRead : .smallRead
        }

        /// Only a read's response can be discarded.
        var isRead: Bool { self != .write && self != .watch }
    }

    package struct Client: Hashable, Sendable {
        let connection: ObjectIdentifier?
        /// A response that is turned into JSON takes about twice its size.
        let isJSON: Bool

        package init(connection: ObjectIdentifier?, isJSON: Bool = false) {
            self.connection = connection
            self.isJSON = isJSON
        }

        init(of context: CallContext) {
            self.init(connection: context.connection, isJSON: context.isJSON)
        }
    }

    package struct Account: Hashable, Sendable {
        let kind: Kind
        let client: Client

        package init(_ kind: Kind, of client: Client) {
            self.kind = kind
            self.client = client
        }
    }

    /// Reads of up to this size are not counted, because an open call takes about as much by itself.
    static let uncountedBytesMax = 4 << 10
    static let smallBytesMax = 64 << 10
    /// What a connection's small reads may hold when there is no room.
    private static let smallReadsBytesMin = 256 << 10
    private static let watchBytesMax = 8 << 20
    private static let sizes = (4 << 20)...(256 << 20)
    private static let chunkSizes = (64 << 10)...(384 << 10)

    package private(set) var bytesMax = Self.sizes.upperBound
    private var accounts: [Account: Int] = [:]
    /// The unsent bytes of reads, and those of writes and watches.
    private var readBytes = 0
    private var otherBytes = 0
    /// What long reads keep beside their chunks: sorted keys, and what was buffered for a compaction.
    var keptBytes = 0

    package var usedBytes: Int { self.readBytes + self.keptBytes + self.otherBytes }

    /// What is left for new reads.
    ///
    /// Writes and watches cannot be ended, so they take at most half from them.
    package var room: Int {
        self.bytesMax - self.readBytes - self.keptBytes - min(self.otherBytes, self.bytesMax / 2)
    }

    /// What is left of that half.
    var otherRoom: Int { self.bytesMax / 2 - self.otherBytes }

    /// What is left for lists.
    ///
    /// The budget is short while there is none.
    var spareRoom: Int { self.room - self.bytesMax / 4 }

    /// Kept bytes do not count here, because they are freed only if their reads go on.
    var hasRoomForChunk: Bool { self.spareRoom + self.keptBytes > 0 }

    /// Chunks shrink with the room, so that thousands of long reads fit.
    var chunkBytesMax: Int { Self.limit(self.spareRoom / 512, to: Self.chunkSizes) }

    /// Whether a watch stream that has buffered so many bytes may buffer more.
    func hasRoom(forWatchOf bytes: Int) -> Bool {
        bytes < min(Self.watchBytesMax, self.otherRoom / 8)
    }

    func hasRoom(in account: Account) -> Bool {
        let held = self.accounts[account] ?? 0
        switch account.kind {
        case .largeRead: return 4 * held < self.room
        case .smallRead: return 4 * held < self.room || held < Self.smallReadsBytesMin
        case .list: return 4 * held < self.spareRoom
        // A client may leave some streams unread and go on with others, which must not wait for those.
        case .streamedList: return self.spareRoom > 0
        case .write, .watch: return 4 * held < self.otherRoom || held == 0
        }
    }

    mutating func add(_ encodedBytes: Int, to account: Account) {
        let bytes = account.client.isJSON ? 2 * encodedBytes : encodedBytes
        if account.kind.isRead { self.readBytes += bytes } else { self.otherBytes += bytes }
        let held = self.accounts[account, default: 0] + bytes
        self.accounts[account] = held == 0 ? nil : held
    }

    /// Sets the budget to a third of the memory that the process could still take.
    mutating func follow(freeBytes: Int) {
        self.bytesMax = Self.limit(freeBytes / 3, to: Self.sizes)
    }

    private static func limit(_ value: Int, to range: ClosedRange<Int>) -> Int {
        min(max(value, range.lowerBound), range.upperBound)
    }
}
