import EtcdAPI

/// A lock that was won, or the lead of an election.
///
/// It ends with its lease, perhaps before its holder hears of that. Writes to the store are safe under the
/// condition `.holds(_:)`; anything else has to be shown `fencingRevision`, and refuse lower ones than it
/// has seen.
public struct EtcdHold: Hashable, Sendable {
    /// Higher than that of everybody who held it before.
    public let fencingRevision: Int64
    /// The lease that it ends with; other keys may be written with it.
    public let lease: EtcdLease

    package let key: [UInt8]
}

extension EtcdClient {
    /// Waits for a lock, holds it while `body` runs, and releases it.
    ///
    /// It is the lock of `etcdctl lock` and of etcd's Go client, given in the order in which it was asked for.
    /// Cancel the task to stop waiting. A process that stands still can lose it unawares: see `EtcdHold`.
    ///
    /// - Parameters:
    ///   - name: The lock; its keys lie below `name/`.
    ///   - ttl: How long others wait for a holder that died.
    ///   - body: What needs the lock; it is cancelled when the lock's lease is lost.
    /// - Returns: What the body returns.
    /// - Throws: As `withLease(ttl:_:)`.
    public func withLock<Value: Sendable>(
        _ name: some EtcdBytes,
        ttl: Duration = .seconds(60),
        _ body: @escaping @Sendable (EtcdHold) async throws -> Value
    ) async throws -> Value {
        try await self.withLeadership(of: name, as: "", ttl: ttl, body)
    }

    /// The same for a body that does not fence what it does.
    public func withLock<Value: Sendable>(
        _ name: some EtcdBytes,
        ttl: Duration = .seconds(60),
        _ body: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        try await self.withLock(name, ttl: ttl) { (_: EtcdHold) in try await body() }
    }

    /// Stands in an election, leads while `body` runs, and resigns.
    ///
    /// It is a lock whose holder has something to say, as with `etcdctl elect`.
    ///
    /// - Parameters:
    ///   - election: Its name.
    ///   - value: What `leader(of:)` tells others, such as an address.
    ///   - ttl: How long the others wait for a leader that died.
    ///   - body: What the leader does; it is cancelled when the lease is lost.
    /// - Returns: What the body returns.
    /// - Throws: As `withLease(ttl:_:)`.
    public func withLeadership<Value: Sendable>(
        of election: some EtcdBytes,
        as value: some EtcdBytes,
        ttl: Duration = .seconds(60),
        _ body: @escaping @Sendable (EtcdHold) async throws -> Value
    ) async throws -> Value {
        let (line, value) = (Line(name: election.etcdBytes), value.etcdBytes)
        return try await self.withLease(ttl: ttl) { lease in
            // The loss of the lease ends these, however long they take.
            let hold = try await Self.repeating { try await self.enter(line, value, lease) }
            while try await !Self.repeating({ try await self.advance(hold, in: line) }) {}
            return try await body(hold)
        }
    }

    /// Who leads an election, with the value that it stands as; nil when nobody does.
    public func leader(of election: some EtcdBytes) async throws(EtcdClientError) -> EtcdEntry? {
        try await self.range(Line(name: election.etcdBytes).first).kvs.first.map(EtcdEntry.init)
    }

    /// Takes a place in the line, or finds the one that an attempt before it took.
    ///
    /// The service Lock is not used: its call cannot move to another member, and one that is given up takes
    /// the key from the next attempt.
    private func enter(_ line: Line, _ value: [UInt8], _ lease: EtcdLease) async throws -> EtcdHold
    {
        let key = line.key(of: lease.id)
        let result = try await self.transaction(
            if: [.absent(key)],
            then: [.put(key, value, lease: lease)],
            else: [.get(key)]
        )
        let revision = result.entries.first?.createRevision ?? result.revision
        return EtcdHold(fencingRevision: revision, lease: lease, key: key)
    }

    /// Whether a place is the first; if not, waits until something happens to the one before it.
    private func advance(_ hold: EtcdHold, in line: Line) async throws -> Bool {
        let before = EtcdStep(request: .requestRange(line.last(before: hold.fencingRevision)))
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
