import Basics
public import EtcdAPI
import StoreBasics

extension Keyspace {
    /// Grants a lease, and returns its time to live, which may be longer than asked for.
    ///
    /// - Throws: `leaseTTLTooLarge`, `leaseExist`, or `leaseNotFound` for the id 0.
    public func grantLease(_ id: Int64, ttl: Int64) throws(EtcdError) -> Int64 {
        let row = try self.lessor.checkGrant(id, ttl: ttl)
        self.store.put(.lease, LeaseRow.key(id).span, row.encode().span)
        self.lessor.add(row)
        self.counts.leasesGranted &+= 1
        return row.ttl
    }

    /// Revokes a lease and deletes its keys, in key order and in one revision.
    ///
    /// - Throws: `leaseNotFound`.
    public func revokeLease(_ id: Int64) throws(EtcdError) {
        guard self.lessor.exists(id) else { throw .leaseNotFound }
        let keys = self.sortedKeys(of: id)
        self.transact { for key in keys { self.delete(key.handle) } }
        self.store.delete(.lease, LeaseRow.key(id).span)
        self.lessor.remove(id)
        self.counts.leasesRevoked &+= 1
        self.counts.deletions &+= keys.count
    }

    /// Persists a lease's remaining TTL in seconds, so that the next leader resumes from it.
    ///
    /// As in etcd, a lease that was revoked meanwhile is skipped: its entry may name others too.
    public func checkpointLease(_ id: Int64, remaining: Int64) {
        guard let row = self.lessor.checkpoint(id, remaining: remaining) else { return }
        self.store.put(.lease, LeaseRow.key(id).span, row.encode().span)
    }

    /// The keys attached to a lease, sorted.
    public func leaseKeys(_ id: Int64) -> [[UInt8]] {
        self.sortedKeys(of: id).map(\.key)
    }

    /// The keys attached to a lease, as a lazy sequence whose order callers must not depend on.
    ///
    /// For a lease with many keys, `bounds` is an inclusive range that contains them all.
    public func attachedKeys(
        _ id: Int64
    ) -> (keys: some Sequence<[UInt8]>, bounds: (first: [UInt8], last: [UInt8])?) {
        (
            self.lessor.keys(of: id).lazy.map { self.index.keys.key($0) },
            self.lessor.leases[id]?.bounds
        )
    }

    private func sortedKeys(of id: Int64) -> [(handle: UInt32, key: [UInt8])] {
        self.lessor.keys(of: id)
            .map { (handle: $0, key: self.index.keys.key($0)) }
            .sorted { ByteOrder.precedes($0.key, $1.key) }
    }
}
