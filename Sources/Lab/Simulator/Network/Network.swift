import Basics
import Raft

/// A message under way, with the database behind it if it is a snapshot.
struct Flight {
    var message: Message
    var database: [UInt8]?
    var from: Int
    var to: Int
    /// The connection it travels on.
    var generation: UInt32
    var sent: Int64
}

/// One direction between two nodes.
struct Link {
    /// How many faults cut it.
    var cuts = 0
    /// The steady latency of its length, in nanoseconds, which no healing takes away.
    var distance: Int64 = 0
    /// What faults add to the time that a message is under way, in nanoseconds, and at most on top.
    var latency: Int64 = 0
    var jitter: Int64 = 0
    /// When the last message arrives: connections keep the order.
    var lastArrival: Int64 = 0
    /// Its bytes a second; 0 for no limit.
    var bandwidth = 0
    /// Until when earlier messages use that bandwidth.
    var busyUntil: Int64 = 0
    /// How long the last snapshot took at that bandwidth.
    var snapshotTime: Int64 = 0
    /// Until when it holds everything back.
    var cloggedUntil: Int64 = 0
    /// What waits for it to be whole again.
    var waiting: [Int32] = []

    /// The time until a flight has passed the limited bandwidth.
    ///
    /// Messages and snapshots have separate connections, and each gets half of it.
    mutating func transmit(_ flight: Flight, padding: Int, at now: Int64) -> Int64 {
        let bytes =
            flight.message.encode().count + (flight.database.map { $0.count + padding } ?? 0)
        let time = Int64(bytes) * 2_000_000_000 / Int64(self.bandwidth)
        if flight.database != nil {
            self.snapshotTime = time
            return time
        }
        self.busyUntil = max(self.busyUntil, now) + time
        return self.busyUntil - now
    }
}

struct Connection {
    var isOpen = false
    /// Counts the connections that these two had.
    var generation: UInt32 = 0
    /// Whether an attempt to connect is planned.
    var isTrying = false
    /// Which of the two believes that it is open: they learn one after the other that it is not.
    var isKnown = (false, false)
}

/// Links and connections of all nodes, and what is under way between them.
struct Network {
    static let nodesMax = 24

    var links = [Link](repeating: Link(), count: Self.nodesMax * Self.nodesMax)
    private var connections = [Connection](
        repeating: Connection(),
        count: Self.nodesMax * Self.nodesMax
    )
    /// How many databases are under way from or to each node.
    private(set) var databases = [Int32](repeating: 0, count: Self.nodesMax)
    private var flights: [Flight?] = []
    private var free: [Int32] = []

    @inline(__always)
    static func link(_ from: Int, _ to: Int) -> Int { from * Self.nodesMax + to }

    private static func pair(_ one: Int, _ other: Int) -> Int {
        min(one, other) * Self.nodesMax + max(one, other)
    }

    subscript(_ one: Int, _ other: Int) -> Connection {
        get { self.connections[Self.pair(one, other)] }
        set { self.connections[Self.pair(one, other)] = newValue }
    }

    /// Whether nothing stands between two nodes in either direction.
    func isWhole(_ one: Int, _ other: Int) -> Bool {
        self.links[Self.link(one, other)].cuts == 0 && self.links[Self.link(other, one)].cuts == 0
    }

    /// Keeps a message that is under way; returns its handle.
    mutating func take(_ flight: Flight) -> Int32 {
        if flight.database != nil { self.countDatabase(flight, 1) }
        if let handle = self.free.popLast() {
            self.flights[Int(handle)] = flight
            return handle
        }
        self.flights.append(flight)
        return Int32(self.flights.count - 1)
    }

    func flight(_ handle: Int32) -> Flight? { self.flights[Int(handle)] }

    mutating func remove(_ handle: Int32) -> Flight? {
        var flight: Flight?
        swap(&flight, &self.flights[Int(handle)])
        if let flight {
            self.free.append(handle)
            if flight.database != nil { self.countDatabase(flight, -1) }
        }
        return flight
    }

    private mutating func countDatabase(_ flight: Flight, _ change: Int32) {
        self.databases[flight.from] += change
        self.databases[flight.to] += change
    }

    var underWay: Int { self.flights.count - self.free.count }
}
