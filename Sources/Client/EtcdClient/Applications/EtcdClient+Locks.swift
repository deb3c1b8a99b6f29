import EtcdAPI

/// The handle of an acquired lock or leadership.
///
/// Ownership ends with the lease, possibly before the holder notices. Protect writes to the store
/// with the condition `.holds(_:)`. Pass `fencingRevision` to other systems, which must reject a
/// value lower than one they have seen.
public struct EtcdHold: Hashable, Sendable {
    /// A fencing token: greater than that of every previous holder.
    public let fencingRevision: Int64
    /// The lease of the lock; other keys can be attached to it.
    public let lease: EtcdLease

    package let key: [UInt8]
}

extension EtcdClient {
    /// Acquires a lock, holds it while `body` runs, and releases it.
    ///
    /// This is the same lock as that of `etcdctl lock` and etcd's Go client. Waiters acquire it in
    /// request order. Cancel the task to stop waiting. A paused process can lose the lock without
    /// noticing: see `EtcdHold`.
    ///
    /// - Parameters:
    ///   - name: The lock's name; its keys are stored under `name/`.
    ///   - ttl: How long others wait after the holder dies.
    ///   - body: The work that needs the lock; it is cancelled if the lease is lost.
    /// - Returns: The result of `body`.
    /// - Throws: The same errors as `withLease(ttl:_:)`.
    public func withLock<Value: Sendable>(
        _ name: some EtcdBytes,
        ttl: Duration = .seconds(60),
        _ body: @escaping @Sendable (EtcdHold) async throws -> Value
    ) async throws -> Value {
        try await self.withLeadership(of: name, as: "", ttl: ttl, body)
    }

    /// Acquires a lock for a body that does not use fencing.
    public func withLock<Value: Sendable>(
        _ name: some EtcdBytes,
        ttl: Duration = .seconds(60),
        _ body: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        try await self.withLock(name, ttl: ttl) { (_: EtcdHold) in try await body() }
    }

    /// Campaigns in an election, leads while `body` runs, and resigns.
    ///
    /// An election is a lock whose holder publishes a value, as with `etcdctl elect`.
    ///
    /// - Parameters:
    ///   - election: The election's name.
    ///   - value: The value that `leader(of:)` returns to others, such as an address.
    ///   - ttl: How long others wait after the leader dies.
    ///   - body: The leader's work; it is cancelled if the lease is lost.
    /// - Returns: The result of `body`.
    /// - Throws: The same errors as `withLease(ttl:_:)`.
    public func withLeadership<Value: Sendable>(
        of election: some EtcdBytes,
        as value: some EtcdBytes,
        ttl: Duration = .seconds(60),
        _ body: @escaping @Sendable (EtcdHold) async throws -> Value
    ) async throws -> Value {
        let (queue, value) = (WaitQueue(name: election.etcdBytes), value.etcdBytes)
        return try await self.withLease(ttl: ttl) { lease in
            // The loss of the lease ends these, however long they take.
            let hold = try await Self.repeating { try await self.enter(queue, value, lease) }
            while try await !Self.repeating({ try await self.advance(hold, in: queue) }) {}
            return try await body(hold)
        }
    }

    /// Returns the current leader of an election with its value; nil if there is no leader.
    public func leader(of election: some EtcdBytes) async throws(EtcdClientError) -> EtcdEntry? {
        try await self.range(WaitQueue(name: election.etcdBytes).first).kvs.first.map(
            EtcdEntry.init
        )
    }

    /// Takes a place in the line, or finds the one that an attempt before it took.
    ///
    /// The service Lock is not used: its call cannot move to another member, and one that is given up takes
    /// the key from the next attempt.
    private func enter(
        _ queue: WaitQueue,
        _ value: [UInt8],
        _ lease: EtcdLease
    ) async throws -> EtcdHold {
        let key = queue.key(of: lease.id)
        let result = try await self.transaction(
            if: [.absent(key)],
            then: [.put(key, value, lease: lease)],
            else: [.get(key)]
        )
        let revision = result.entries.first?.createRevision ?? result.revision
        return EtcdHold(fencingRevision: revision, lease: lease, key: key)
    }

    /// Whether a place is the first; if not, waits until something happens to the one before it.
    private func advance(_ hold: EtcdHold, in queue: WaitQueue) async throws -> Bool {
        let before = EtcdStep(request: .requestRange(queue.last(before: hold.fencingRevision)))
        let result = try await self.transaction(if: [.holds(hold)], then: [before])
        guard result.succeeded else { throw EtcdLeaseLost(lease: hold.lease, cause: nil) }
        guard let other = result.entries.first else { return true }
        // From a revision at which it was there: older versions of etcd leave out a deletion by the very
        // revision that is compacted, and would not say that it is.
        let changes = self.changes(of: other.keyBytes, since: result.revision - 1)
        for try await change in changes where change.entry == nil { break }
        return false
    }

}
