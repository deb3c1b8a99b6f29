import Raft

/// The proposals that peers forwarded to this member while it had no leader.
///
/// After a partition heals, delayed heartbeats make followers forward their waiting writes to a leader that
/// has stepped down. Raft would drop them, whereas etcd passes them on to the next leader.
struct HeldProposals {
    private static let bytesMax = 16 << 20

    private var messages: [(message: Message, expiry: UInt64)] = []
    private var bytes = 0

    var isEmpty: Bool { self.messages.isEmpty }

    /// Keeps a message until a tick, unless too much is held already.
    mutating func add(_ message: Message, until expiry: UInt64) {
        guard self.bytes < Self.bytesMax else { return }
        self.bytes += Self.size(of: message)
        self.messages.append((message, expiry))
    }

    mutating func dropExpired(at now: UInt64) {
        let expired = self.messages.prefix { $0.expiry <= now }
        for held in expired { self.bytes -= Self.size(of: held.message) }
        self.messages.removeFirst(expired.count)
    }

    mutating func takeAll() -> [Message] {
        defer { self = HeldProposals() }
        return self.messages.map(\.message)
    }

    private static func size(of message: Message) -> Int {
        message.entries.reduce(0) { $0 + $1.data.count + LogRetention.entryOverhead }
    }
}
