/// The bytes that responses hold, and the rules for admitting more.
///
/// Each kind of response has an account for each connection. An account may grow while it holds less than a
/// quarter of the room that is left, so that frozen connections leave room for the others.
package struct ResponseLedger {
    package enum Kind: Sendable {
        case smallRead, largeRead, write, watch

        /// The kind of a read's response.
        package init(readOf bytes: Int) {
            self = bytes > ResponseLedger.smallBytesMax ? .largeRead : .smallRead
        }

        /// Only a read's response can be discarded.
        var isRead: Bool { self == .smallRead || self == .largeRead }
    }

    package struct Account: Hashable, Sendable {
        let kind: Kind
        let connection: ObjectIdentifier?

        package init(_ kind: Kind, on connection: ObjectIdentifier?) {
            self.kind = kind
            self.connection = connection
        }
    }

    /// Reads of up to this size are not counted, because an open call takes about as much by itself.
    static let uncountedBytesMax = 4 << 10
    static let smallBytesMax = 64 << 10
    /// What a connection's small reads may hold when there is no room.
    private static let smallReadsBytesMin = 256 << 10
    private static let watchBytesMax = 8 << 20
    private static let sizes = (4 << 20)...(192 << 20)
    private static let chunkSizes = (64 << 10)...(384 << 10)

    package private(set) var bytesMax = Self.sizes.upperBound
    private var accounts: [Account: Int] = [:]
    /// The unsent bytes of reads, and those of writes and watches.
    private var readBytes = 0
    private var otherBytes = 0
    /// What long reads keep beside their chunks: sorted keys, and what was buffered for a compaction.
    var keptBytes = 0

    package var usedBytes: Int { self.readBytes + self.keptBytes + self.otherBytes }

    /// What is left for new reads. Writes and watches cannot be ended, so they take at most half from them.
    package var room: Int {
        self.bytesMax - self.readBytes - self.keptBytes - min(self.otherBytes, self.bytesMax / 2)
    }

    /// What is left of that half.
    var otherRoom: Int { self.bytesMax / 2 - self.otherBytes }

    /// The room beyond the last quarter of the budget; the budget is short while it is negative.
    var spareRoom: Int { self.room - self.bytesMax / 4 }

    /// Kept bytes do not count here, because they are freed only if their reads go on.
    var hasRoomForChunk: Bool { self.room + self.keptBytes > 0 }

    /// Chunks shrink with the room, so that thousands of long reads fit.
    var chunkBytesMax: Int { Self.limit(self.room / 512, to: Self.chunkSizes) }

    /// Whether a watch stream that has buffered so many bytes may buffer more.
    func hasRoom(forWatchOf bytes: Int) -> Bool {
        bytes < min(Self.watchBytesMax, self.otherRoom / 8)
    }

    func hasRoom(in account: Account) -> Bool {
        let held = self.accounts[account] ?? 0
        switch account.kind {
        case .largeRead: return 4 * held < self.room
        case .smallRead: return 4 * held < self.room || held < Self.smallReadsBytesMin
        case .write, .watch: return 4 * held < self.otherRoom || held == 0
        }
    }

    mutating func add(_ bytes: Int, to account: Account) {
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
