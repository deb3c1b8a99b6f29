import EtcdAPI
import HeapModule
import StoreBasics

#if PlantedBugs
import PlantedBugs
#endif

/// Tracks leases, their attached keys and their expiry.
///
/// Every member stores every lease, but only the primary lessor, on the leader, tracks expiry.
/// Renewals are not replicated, so `promote` resets each lease to its full TTL, or to its
/// checkpointed remaining TTL, plus an allowance for the election. Expiry alone changes nothing:
/// the leader proposes a revocation, which takes effect when applied.
///
/// The leader confirms its leadership before proposing. A leader that resumes after a pause may
/// have been replaced by one that renewed the leases (etcd #15247). So an expired lease makes
/// `needsConfirmation` true, the member runs a ReadIndex round, and it revokes only the leases that
/// had expired when that round began.
///
/// The lease clock counts ticks. It may advance by many at once, and stops while the member cannot
/// serve renewals.
public struct Lessor: Sendable {
    public enum Renewal: Equatable, Sendable {
        /// The lease was reset to its full TTL, given in seconds.
        ///
        /// If `clearsCheckpoint` is true, the leader must propose a checkpoint of 0, or the next
        /// leader would resume from the stale remaining TTL.
        case renewed(ttl: Int64, clearsCheckpoint: Bool)
        case missing
        /// A revocation was proposed but may not commit, so the lease can be neither renewed nor
        /// reported missing.
        case ending
        case notLeader
    }

    public struct Description: Equatable, Sendable {
        public var id: Int64
        /// In seconds.
        public var grantedTTL: Int64
        /// The remaining TTL in seconds, rounded down; nil except on the leader.
        public var remaining: Int64?
    }

    /// An entry of the expiry queue, due no later than its lease; stale unless `tick` equals
    /// `Lease.queued`.
    private struct Deadline: Comparable, Sendable {
        var tick: UInt64
        var id: Int64

        static func < (left: Deadline, right: Deadline) -> Bool {
            (left.tick, left.id) < (right.tick, right.id)
        }
    }

    private let settings: LeaseSettings
    var leases: [Int64: Lease] = [:]
    /// The lease of each key that has one, by the key's handle.
    private var attached: [UInt32: Int64] = [:]
    /// By key handle, the ID of a missing lease that the key's latest row referred to on restore.
    ///
    /// Some etcd databases contain such keys.
    var orphans: [UInt32: Int64] = [:]
    private var queue = Heap<Deadline>()
    private var now: UInt64 = 0
    private var isPrimary = false
    /// The start tick of the latest ReadIndex round that confirmed this member's leadership.
    private var confirmed: UInt64 = 0
    /// No checkpoint is due before this tick, which saves a scan of all leases at every tick.
    private var checkpointsDue: UInt64 = 0

    /// Creates a lessor that has no leases and is not primary.
    public init(_ settings: LeaseSettings = LeaseSettings()) {
        self.settings = settings
    }

    public var count: Int { self.leases.count }

    public var tick: UInt64 { self.now }

    public func exists(_ id: Int64) -> Bool { self.leases[id] != nil }

    /// Whether this member has proposed to revoke the lease because it expired.
    public func isBeingRevoked(_ id: Int64) -> Bool { self.leases[id]?.retry ?? 0 > 0 }

    public mutating func advance(ticks: UInt64) {
        self.now += ticks
    }

    /// A lease's granted TTL and, on the leader, its remaining TTL; nil if it does not exist.
    public func describe(_ id: Int64) -> Description? {
        self.leases[id].map { self.describe($0) }
    }

    /// All leases, ordered by expiry on the leader and by ID elsewhere.
    public func list() -> [Description] {
        self.leases.values
            .sorted { ($0.deadline ?? 0, $0.row.id) < ($1.deadline ?? 0, $1.row.id) }
            .map { self.describe($0) }
    }

    /// The lease that the key at `handle` is attached to; 0 for none.
    func lease(of handle: UInt32) -> Int64 { self.attached[handle] ?? 0 }

    /// The lease in the key's last row, even if that lease is gone; 0 for none.
    func storedLease(of handle: UInt32) -> Int64 { self.orphans[handle] ?? self.lease(of: handle) }

    /// The handles of the keys attached to a lease, in no order.
    func keys(of id: Int64) -> Set<UInt32> { self.leases[id]?.keys ?? [] }

    private func describe(_ lease: Lease) -> Description {
        let remaining = lease.deadline.map { deadline in
            deadline > self.now
                ? Int64((deadline - self.now) / self.settings.ticksPerSecond) : 0
        }
        return Description(id: lease.row.id, grantedTTL: lease.row.ttl, remaining: remaining)
    }
}

/// Changes that every member makes when it applies entries.
extension Lessor {
    func checkGrant(_ id: Int64, ttl: Int64) throws(EtcdError) -> LeaseRow {
        guard id != 0 else { throw .leaseNotFound }
        guard ttl <= LeaseSettings.ttlMax else { throw .leaseTTLTooLarge }
        guard self.leases[id] == nil else { throw .leaseExist }
        return LeaseRow(id: id, ttl: max(ttl, self.settings.ttlMin))
    }

    mutating func add(_ row: LeaseRow) {
        self.leases[row.id] = Lease(row: row)
        if self.isPrimary { self.setDeadline(row.id, seconds: row.ttl, extra: 0) }
    }

    mutating func remove(_ id: Int64) {
        guard let lease = self.leases.removeValue(forKey: id) else { return }
        for handle in lease.keys { self.attached[handle] = nil }
        // Rebuild the queue when it is mostly stale, or revoked leases would stay in it until their
        // deadlines.
        guard self.queue.count > 2 * self.leases.count + 64 else { return }
        self.queue = Heap()
        for id in self.leases.keys.sorted() {
            if let tick = self.leases[id]?.queued {
                self.queue.insert(Deadline(tick: tick, id: id))
            }
        }
    }

    /// Attaches the key at `handle` to a lease instead of the one it had; 0 for none.
    ///
    /// - Returns: The key's previous `storedLease`.
    mutating func attach(_ handle: UInt32, to id: Int64, _ names: borrowing OrderedIndex) -> Int64 {
        let before = self.lease(of: handle)
        let orphaned = self.orphans.isEmpty ? nil : self.orphans.removeValue(forKey: handle)
        let stored = orphaned ?? before
        guard before != id else { return stored }
        if before != 0 { self.leases[before]?.keys.remove(handle) }
        if id != 0 {
            precondition(self.leases[id] != nil, "a key was attached to the unknown lease \(id)")
            self.leases[id]?.keys.insert(handle)
            self.leases[id]?.extendBounds(to: handle, names)
            self.attached[handle] = id
        } else {
            self.attached[handle] = nil
        }
        return stored
    }

    /// Drops all leases and demotes the lessor, before a restore from a snapshot.
    mutating func forgetAll() {
        self.leases = [:]
        self.attached = [:]
        self.orphans = [:]
        self.queue = Heap()
        self.isPrimary = false
    }

    /// Records a checkpoint's remaining TTL, and returns the row to store; nil for an unknown
    /// lease.
    mutating func checkpoint(_ id: Int64, remaining: Int64) -> LeaseRow? {
        guard var lease = self.leases[id] else { return nil }
        lease.row.remaining = remaining
        lease.checkpoint = self.now + self.settings.checkpointTicks
        // A checkpoint of 0 clears the previous one, so later renewals have nothing to clear.
        if remaining == 0 { lease.hasCheckpoint = false }
        self.leases[id] = lease
        return lease.row
    }
}

/// Expiry, renewal and checkpointing, which run only on the leader.
extension Lessor {
    /// Makes this the primary lessor and restarts every lease's expiry timer.
    ///
    /// `extension` is added to each deadline, in ticks, to cover the time that an election can
    /// take.
    public mutating func promote(extension extra: UInt64) {
        self.isPrimary = true
        self.confirmed = self.now
        self.queue = Heap()
        for id in self.leases.keys.sorted() {
            guard let row = self.leases[id]?.row else { continue }
            self.leases[id]?.hasCheckpoint = false
            self.leases[id]?.queued = nil
            #if PlantedBugs
            let isLost = PlantedBug.leaseTimeLost.isAlive
            let seconds = isLost ? 0 : row.remaining > 0 ? row.remaining : row.ttl
            #else
            let seconds = row.remaining > 0 ? row.remaining : row.ttl
            #endif
            self.setDeadline(id, seconds: seconds, extra: extra)
        }
    }

    public mutating func demote() {
        self.isPrimary = false
        self.queue = Heap()
        for id in self.leases.keys.sorted() {
            self.leases[id]?.deadline = nil
            self.leases[id]?.queued = nil
        }
    }

    /// Resets a lease to its full TTL.
    ///
    /// The caller must have confirmed its leadership with a ReadIndex round that began after the
    /// request arrived. A deposed leader would otherwise acknowledge a renewal that its successor
    /// does not know of.
    public mutating func renew(_ id: Int64) -> Renewal {
        guard self.isPrimary else { return .notLeader }
        guard let lease = self.leases[id] else { return .missing }
        // A proposed revocation cannot be withdrawn.
        guard lease.retry == 0 else { return .ending }
        // An in-flight checkpoint must be cleared too: it would be applied after this renewal, and
        // shorten the lease under the next leader.
        let clears = lease.row.remaining > 0 || lease.hasCheckpoint
        self.setDeadline(id, seconds: lease.row.ttl, extra: 0)
        return .renewed(ttl: lease.row.ttl, clearsCheckpoint: clears)
    }

    /// Whether any lease is past its deadline.
    public mutating func hasOverdue() -> Bool {
        self.requeueRenewed()
        return self.queue.min.map { $0.tick <= self.now } ?? false
    }

    /// Resets an expired lease to its full TTL, unless it is being revoked.
    ///
    /// Unlike `renew` this promises a client nothing, so it needs no confirmed leadership.
    public mutating func extendIfOverdue(_ id: Int64) {
        guard let lease = self.leases[id], lease.retry == 0, let deadline = lease.deadline,
            deadline <= self.now
        else { return }
        self.setDeadline(id, seconds: lease.row.ttl, extra: 0)
    }

    /// Whether leadership must be confirmed again before the next expired lease can be revoked.
    public mutating func needsConfirmation() -> Bool {
        self.requeueRenewed()
        guard self.isPrimary, let first = self.queue.min else { return false }
        return first.tick <= self.now && first.tick > self.confirmed
    }

    /// Notes that a quorum confirmed this member as leader in a round that began at tick `began`.
    public mutating func confirmLeadership(began: UInt64) {
        precondition(began <= self.now, "a round began at tick \(began), after \(self.now)")
        guard self.isPrimary else { return }
        self.confirmed = max(self.confirmed, began)
    }

    /// Up to `limit` leases whose revocation is to be proposed now.
    ///
    /// They are returned again after `retryTicks` if they still exist: a proposal may be lost.
    public mutating func takeExpired(limit: Int) -> [Int64] {
        guard self.isPrimary else { return [] }
        var expired: [Int64] = []
        while expired.count < limit {
            self.requeueRenewed()
            guard let first = self.queue.min, first.tick <= self.confirmed else { break }
            self.queue.removeMin()
            let retry = self.now + self.settings.retryTicks
            self.leases[first.id]?.retry = retry
            self.enqueue(first.id, at: retry)
            expired.append(first.id)
        }
        return expired
    }

    /// Up to `limit` leases that are due for a checkpoint, with their remaining TTLs in seconds.
    public mutating func takeCheckpoints(limit: Int) -> [(id: Int64, remaining: Int64)] {
        guard self.isPrimary, self.settings.checkpointTicks > 0, self.checkpointsDue <= self.now
        else { return [] }
        var (ids, next) = ([Int64](), self.now + self.settings.checkpointTicks)
        for (id, lease) in self.leases {
            if lease.checkpoint > self.now {
                next = min(next, lease.checkpoint)
            } else {
                ids.append(id)
            }
        }
        if ids.count <= limit { self.checkpointsDue = next }
        var due: [(id: Int64, remaining: Int64)] = []
        for id in ids.sorted() where due.count < limit {
            guard var lease = self.leases[id], let deadline = lease.deadline, deadline > self.now
            else { continue }
            lease.checkpoint = self.now + self.settings.checkpointTicks
            lease.hasCheckpoint = true
            self.leases[id] = lease
            // Round up, without the tick that `setDeadline` adds, so that the lease cannot end early.
            // A checkpoint of 0 would clear the last one, and give the lease its whole TTL again.
            let (ticks, second) = (deadline - self.now - 1, self.settings.ticksPerSecond)
            let seconds = max(1, (ticks + second - 1) / second)
            due.append((id, Int64(seconds)))
        }
        return due
    }

    private mutating func setDeadline(_ id: Int64, seconds: Int64, extra: UInt64) {
        // Clamp the TTL, which comes unchecked from the log or the backend. Add one tick because
        // the current one is partly over, and the lease must not expire early.
        let whole = UInt64(min(max(0, seconds), LeaseSettings.ttlMax))
        let ticks = whole * self.settings.ticksPerSecond + 1
        let deadline = self.now + ticks + extra
        guard let place = self.leases.index(forKey: id) else { return }
        self.leases.values[place].deadline = deadline
        self.leases.values[place].retry = 0
        self.leases.values[place].checkpoint = self.now + self.settings.checkpointTicks
        if deadline < self.leases.values[place].queued ?? .max { self.enqueue(id, at: deadline) }
    }

    private mutating func enqueue(_ id: Int64, at tick: UInt64) {
        self.leases[id]?.queued = tick
        self.queue.insert(Deadline(tick: tick, id: id))
    }

    /// Advances the queue until its head is an expired lease or lies in the future.
    private mutating func requeueRenewed() {
        while let first = self.queue.min, first.tick <= self.now {
            guard let lease = self.leases[first.id], lease.queued == first.tick,
                let deadline = lease.retry == 0 ? lease.deadline : lease.retry
            else {
                self.queue.removeMin()
                continue
            }
            if deadline == first.tick { return }
            self.queue.removeMin()
            self.enqueue(first.id, at: deadline)
        }
    }
}
