package import NIOCore

/// The memory for the responses that a member has built and its clients have not taken, on all threads.
///
/// A large read needs room. Its connection must also hold less than a quarter of the room that is left, so
/// that a few frozen connections leave plenty for the others. A small read needs no room, and waits only
/// while its own connection holds half of the budget. Reads of up to `uncountedBytesMax` are not counted.
///
/// Confined to the consensus thread (docs/internals/decisions/0019-response-budget.md).
package final class ResponseBudget {
    package typealias Connection = ObjectIdentifier?
    package typealias Resume = (ResponseShare) -> Void

    /// An open call takes about as much by itself.
    static let uncountedBytesMax = 4 << 10
    static let smallBytesMax = 64 << 10
    private static let sizes = (4 << 20)...(192 << 20)
    private static let chunkSizes = (64 << 10)...(384 << 10)

    private struct Entry {
        weak let share: ResponseShare?
        let connection: Connection
        let isWatch: Bool
        var bytes = 0
    }

    private struct Waiter {
        let bytes: Int
        let isWanted: () -> Bool
        let resume: Resume
    }

    package private(set) var bytesMax = ResponseBudget.sizes.upperBound
    package private(set) var endedCount = 0
    private var readBytes = 0
    private var watchBytes = 0
    private var entries: [UInt64: Entry] = [:]
    private var lastID: UInt64 = 0
    private var connectionBytes: [Connection: Int] = [:]
    /// The reads that have not begun, and their connections in the order of their turns.
    private var waiters: [Connection: CircularBuffer<Waiter>] = [:]
    private var turns = CircularBuffer<Connection>()
    /// The reads that wait between two chunks. They go first.
    private var paused = CircularBuffer<() -> Void>()
    private let released: ReleasedShares

    package init(on loop: any EventLoop) {
        self.released = ReleasedShares(on: loop)
        self.released.onRelease.value = { [weak self] in self?.update() }
    }

    package var usedBytes: Int { self.readBytes + self.watchBytes }
    package var waitingCount: Int {
        self.waiters.values.reduce(self.paused.count) { $0 + $1.count }
    }

    /// Watches cannot be ended, so they never take more than half.
    package var room: Int {
        self.bytesMax - self.readBytes - min(self.watchBytes, self.bytesMax / 2)
    }

    /// Whether responses hold up others, or exceed the budget.
    var isContended: Bool { self.hasWaiters || self.room < 0 }

    /// Chunks shrink with the room, so that thousands of long reads fit.
    var chunkBytesMax: Int { Self.limit(self.room / 512, to: Self.chunkSizes) }

    private var hasWaiters: Bool { !self.turns.isEmpty || !self.paused.isEmpty }

    /// Sets the budget to a third of the memory that the process could still take.
    package func follow(freeBytes: Int) {
        self.bytesMax = Self.limit(freeBytes / 3, to: Self.sizes)
        self.update()
    }

    private static func limit(_ value: Int, to range: ClosedRange<Int>) -> Int {
        min(max(value, range.lowerBound), range.upperBound)
    }

    // Shares.

    /// A share for a read's response; nil if it has to wait.
    package func admit(_ bytes: Int, on connection: Connection) -> ResponseShare? {
        self.update()
        let isBehindOthers = bytes > Self.smallBytesMax && self.waiters[connection] != nil
        guard !isBehindOthers, self.hasRoom(for: bytes, on: connection) else { return nil }
        return self.makeShare(bytes, on: connection, isWatch: false)
    }

    /// An empty share for the events that a watch stream buffers.
    package func shareForWatch() -> ResponseShare { self.makeShare(0, on: nil, isWatch: true) }

    package func resize(_ share: ResponseShare, to bytes: Int) { self.resize(share.id, to: bytes) }

    package func grow(_ share: ResponseShare, by bytes: Int) {
        self.resize(share.id, to: self.bytes(of: share) + bytes)
    }

    package func bytes(of share: ResponseShare) -> Int { self.entries[share.id]?.bytes ?? 0 }

    private func hasRoom(for bytes: Int, on connection: Connection) -> Bool {
        let held = self.connectionBytes[connection] ?? 0
        return bytes > Self.smallBytesMax ? 4 * held < self.room : 2 * held < self.bytesMax
    }

    private func makeShare(_ bytes: Int, on connection: Connection, isWatch: Bool) -> ResponseShare
    {
        self.lastID += 1
        let share = ResponseShare(id: self.lastID, released: self.released)
        self.entries[share.id] = Entry(share: share, connection: connection, isWatch: isWatch)
        self.resize(share.id, to: bytes)
        return share
    }

    private func resize(_ id: UInt64, to bytes: Int) {
        guard let entry = self.entries[id], entry.bytes != bytes else { return }
        self.entries[id]?.bytes = bytes
        let growth = bytes - entry.bytes
        guard !entry.isWatch else { return self.watchBytes += growth }
        self.readBytes += growth
        let held = self.connectionBytes[entry.connection, default: 0] + growth
        self.connectionBytes[entry.connection] = held == 0 ? nil : held
    }

    private func remove(_ id: UInt64) {
        self.resize(id, to: 0)
        self.entries[id] = nil
    }

    // Waiting.

    /// Calls `resume` with a share when a read that was not admitted has its turn, if it is still wanted.
    package func wait(
        for bytes: Int,
        on connection: Connection,
        while isWanted: @escaping () -> Bool,
        then resume: @escaping Resume
    ) {
        if self.waiters[connection] == nil { self.turns.append(connection) }
        self.waiters[connection, default: []]
            .append(Waiter(bytes: bytes, isWanted: isWanted, resume: resume))
        self.update()
    }

    /// Calls `resume` when a read whose client has taken its last chunk may build another of that size.
    package func awaitNextChunk(_ share: ResponseShare, then resume: @escaping () -> Void) {
        let (id, bytes) = (share.id, self.bytes(of: share))
        self.resize(id, to: 0)
        self.paused.append { [unowned self] in
            self.resize(id, to: max(bytes, self.entries[id]?.bytes ?? 0))
            resume()
        }
        self.update()
    }

    /// Takes back the released shares, and resumes the reads that now have room.
    package func update() {
        repeat {
            for id in self.released.take() { self.remove(id) }
            while self.room > 0, let resume = self.paused.popFirst() { resume() }
            self.resumeWaiters()
        } while self.hasWaiters && !self.released.awaitNext()
    }

    /// Gives the connections one read each in turn, until none of them has room.
    private func resumeWaiters() {
        var passed = 0
        while passed < self.turns.count, self.room > 0 {
            let connection = self.turns.removeFirst()
            let waiter = self.takeWaiter(on: connection)
            if self.waiters[connection] != nil { self.turns.append(connection) }
            passed = waiter == nil ? passed + 1 : 0
            guard let waiter, waiter.isWanted() else { continue }
            waiter.resume(self.makeShare(waiter.bytes, on: connection, isWatch: false))
        }
    }

    private func takeWaiter(on connection: Connection) -> Waiter? {
        guard let first = self.waiters[connection]?.first,
            self.hasRoom(for: first.bytes, on: connection)
        else { return nil }
        self.waiters[connection]?.removeFirst()
        if self.waiters[connection]?.isEmpty == true { self.waiters[connection] = nil }
        return first
    }

    // Making room.

    /// Ends stalled reads, the longest stalled first, while responses contend for less than a quarter of
    /// the budget.
    package func endStalledReads(at now: Int64) {
        self.dropUnwantedWaiters()
        self.update()
        guard self.isContended, self.isShort else { return }
        var stalled: [(since: Int64, share: ResponseShare)] = []
        for entry in self.entries.values where !entry.isWatch {
            guard let share = entry.share, let since = share.stalledSince(at: now) else { continue }
            stalled.append((since, share))
        }
        for (_, share) in stalled.sorted(by: { $0.since < $1.since }) {
            guard self.isContended, self.isShort else { break }
            share.end()
            self.endedCount += 1
            self.remove(share.id)
            self.update()
        }
    }

    private var isShort: Bool { self.room < self.bytesMax / 4 }

    private func dropUnwantedWaiters() {
        self.waiters = self.waiters.compactMapValues { waiters in
            let wanted = waiters.filter { $0.isWanted() }
            return wanted.isEmpty ? nil : CircularBuffer(wanted)
        }
        self.turns = CircularBuffer(self.turns.filter { self.waiters[$0] != nil })
    }
}
