package import NIOCore
import Platform

/// The memory for the responses that a member has built and its clients have not taken, on all threads.
///
/// It hands out shares of a `ResponsePool` for each kind of response, and ends stalled responses when their
/// pool is short. Confined to the consensus thread (Sources/Store/README.md).
package final class ResponseBudget {
    /// Reads of up to this size are not counted, because an open call takes about as much by itself.
    static let uncountedBytesMax = 4 << 10
    static let smallBytesMax = 64 << 10
    /// For how many nanoseconds a list or a watch that has had its turn goes on ahead of those that wait.
    package static let turnTime: Int64 = 2_000_000_000
    private static let sizes = (4 << 20)...(256 << 20)
    private static let chunkCapacities = (64 << 10)...(512 << 10)

    private struct Entry {
        /// Nil for memory that other shares keep.
        weak var share: ResponseShare?
        let account: ResponseAccount
        var bytes = 0
        /// The part of `bytes` that its pool counts.
        var countedBytes = 0
        var kept: [ResponseShare] = []
        /// Nil until a long read first asks for another chunk in its turn.
        var turnEnd: Int64?
        var awaitsChunk = false
    }

    package private(set) var bytesMax = 0
    package private(set) var usedBytes = 0
    package private(set) var endedCount = 0
    private let pools = ResponseAccount.Kind.allCases.map { _ in ResponsePool() }
    private var entries: [UInt64: Entry] = [:]
    private var lastID: UInt64 = 0
    private let released: ReleasedShares
    /// When a port last let go of a large response, whose end may still have been in its buffers.
    private var lastDeliveryAt: Int64?

    package init(on loop: any EventLoop) {
        self.released = ReleasedShares(on: loop)
        self.released.onRelease.value = { [weak self] in self?.update() }
        self.follow(freeBytes: .max)
    }

    private func pool(_ kind: ResponseAccount.Kind) -> ResponsePool { self.pools[kind.rawValue] }

    package var waitingCount: Int { self.pools.reduce(0) { $0 + $1.waitingCount } }

    /// Whether responses wait, or fill a pool.
    var isContended: Bool { self.pools.contains { $0.hasWaiters || $0.room <= 0 } }

    /// Chunks shrink with the room, so that many long reads fit.
    ///
    /// A quarter of the buffer is for the last row.
    var chunkBytesMax: Int {
        let capacity = (self.pool(.largeRead).room / 384).roundedUpToPowerOfTwo
        return Self.limit(capacity, to: Self.chunkCapacities) / 4 * 3
    }

    /// A watch stream has to wait for its turn with a larger message.
    var watchMessageBytesMax: Int { self.pool(.watch).room > 0 ? .max : Self.smallBytesMax }

    /// Sets the budget to a third of the memory that the process could take if it held no responses.
    package func follow(freeBytes: Int) {
        let countedBytes = self.pools.reduce(0) { $0 + $1.usedBytes }
        self.bytesMax = Self.limit(freeBytes / 3 + countedBytes / 3, to: Self.sizes)
        for kind in ResponseAccount.Kind.allCases {
            self.pool(kind).bytesMax = self.bytesMax / 8 * kind.eighths
        }
        self.update()
    }

    private static func limit(_ value: Int, to range: ClosedRange<Int>) -> Int {
        min(max(value, range.lowerBound), range.upperBound)
    }

    // Shares.

    /// A share for a response; nil if it has to wait.
    package func admit(_ bytes: Int, to account: ResponseAccount) -> ResponseShare? {
        self.update()
        return self.pool(account.kind).admits(account) ? self.share(bytes, in: account) : nil
    }

    /// A share for messages that cannot wait, because they have been sent.
    package func share(_ bytes: Int, in account: ResponseAccount) -> ResponseShare {
        self.lastID += 1
        let share = ResponseShare(id: self.lastID, released: self.released)
        self.entries[share.id] = Entry(share: share, account: account)
        self.resize(share, to: bytes)
        return share
    }

    /// A share for memory that is no message, and that counts against no connection; see `keep`.
    package func share(ofMemory bytes: Int, for kind: ResponseAccount.Kind) -> ResponseShare {
        let share = self.share(0, in: ResponseAccount(kind, of: .init(connection: nil)).streaming)
        self.entries[share.id]?.share = nil
        self.setMemory(of: share.id, to: bytes)
        return share
    }

    /// Has a response keep another share until it ends or is emptied: what it sorts, or shared events.
    package func keep(_ kept: ResponseShare, for share: ResponseShare) {
        self.entries[share.id]?.kept.append(kept)
    }

    package func resize(_ share: ResponseShare, to bytes: Int) {
        guard let account = self.entries[share.id]?.account else { return }
        self.setMemory(of: share.id, to: account.memory(for: bytes))
    }

    /// For several messages, whose buffers the caller has added up.
    func resize(_ share: ResponseShare, toMemory bytes: Int) {
        self.setMemory(of: share.id, to: bytes)
    }

    package func empty(_ share: ResponseShare) {
        self.setMemory(of: share.id, to: 0)
        self.entries[share.id]?.kept = []
        self.update()
    }

    private func setMemory(of id: UInt64, to bytes: Int) {
        guard let index = self.entries.index(forKey: id) else { return }
        let entry = self.entries.values[index]
        let pool = self.pool(entry.account.kind)
        // A huge write has to fill its pool, or it would never be ended.
        let counted = entry.account.kind == .write ? bytes : min(bytes, pool.responseBytesMax)
        self.usedBytes += bytes - entry.bytes
        pool.add(counted - entry.countedBytes, to: entry.account)
        self.entries.values[index].bytes = bytes
        self.entries.values[index].countedBytes = counted
    }

    private func remove(_ id: UInt64) {
        self.setMemory(of: id, to: 0)
        let kind = self.entries.removeValue(forKey: id)?.account.kind
        if kind == .largeRead || kind == .write { self.lastDeliveryAt = MonotonicClock.now() }
    }

    // Waiting.

    /// Calls `resume` with a share when a call that was not admitted has its turn, if it is still wanted.
    package func wait(
        for bytes: Int,
        in account: ResponseAccount,
        while isWanted: @escaping () -> Bool,
        then resume: @escaping (ResponseShare) -> Void
    ) {
        let waiter = ResponsePool.Waiter(isWanted: isWanted) { [unowned self] in
            resume(self.share(bytes, in: account))
        }
        self.pool(account.kind).enqueue(waiter, in: account)
        self.update()
    }

    /// Calls `resume` when a read whose client has taken its last chunk may build another of that size.
    ///
    /// In a full pool it gives up its room once its turn is over, or at once if the pool is exceeded by a
    /// third. A sorted read keeps its room, because only its end frees what it sorts.
    package func awaitNextChunk(
        _ share: ResponseShare,
        at now: Int64,
        then resume: @escaping () -> Void
    ) {
        self.update()
        guard let entry = self.entries[share.id], !entry.awaitsChunk else { return }
        let (id, bytes, pool) = (share.id, entry.bytes, self.pool(entry.account.kind))
        let turnEnd = entry.turnEnd ?? now + Self.turnTime
        self.entries[id]?.turnEnd = turnEnd
        let overdraftMax = now < turnEnd ? pool.responseBytesMax : 0
        guard pool.room + overdraftMax <= 0, entry.kept.isEmpty else { return resume() }
        let waiter = ResponsePool.Waiter(
            isWanted: { [unowned self] in self.entries[id] != nil },
            resume: { [unowned self] in
                self.entries[id]?.turnEnd = nil
                self.entries[id]?.awaitsChunk = false
                self.setMemory(of: id, to: bytes)
                resume()
            }
        )
        self.entries[id]?.awaitsChunk = true
        pool.enqueue(waiter, in: entry.account.streaming)
        self.empty(share)
    }

    /// Takes back the released shares, and resumes the calls that now have room.
    package func update() {
        repeat {
            // A share that is removed releases those that it keeps.
            while case let ids = self.released.take(), !ids.isEmpty {
                for id in ids { self.remove(id) }
            }
            for pool in self.pools { pool.resumeWaiters() }
        } while self.pools.contains(where: \.hasWaiters) && !self.released.awaitNext()
    }

    // Progress.

    /// Ends stalled responses and watch streams, the longest stalled first, while their pool is short.
    ///
    /// A write's response cannot be asked for again, so a small one is never ended.
    package func endStalledResponses(at now: Int64) {
        for pool in self.pools { pool.dropUnwantedWaiters() }
        self.update()
        var stalled: [(since: Int64, share: ResponseShare, pool: ResponsePool)] = []
        for entry in self.entries.values
        where entry.bytes > (entry.account.kind == .write ? Self.smallBytesMax : 0) {
            let pool = self.pool(entry.account.kind)
            guard pool.isShort, let share = entry.share, let since = share.stalledSince(at: now)
            else { continue }
            stalled.append((since, share, pool))
        }
        for (_, share, pool) in stalled.sorted(by: { $0.since < $1.since }) where pool.isShort {
            share.end()
            self.endedCount += 1
            self.remove(share.id)
            self.update()
        }
    }

    /// Whether a client has taken some of a response, other than a watch's, in the last `period`.
    func isDelivering(within period: Int64, at now: Int64) -> Bool {
        self.update()
        if let last = self.lastDeliveryAt, now - last < period { return true }
        return self.entries.values.contains { entry in
            guard entry.account.kind != .watch, let share = entry.share else { return false }
            return share.stalledSince(at: now, for: period) == nil
        }
    }
}
