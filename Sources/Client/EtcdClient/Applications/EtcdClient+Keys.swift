import EtcdAPI

/// A key with its value, as it was at one revision.
public struct EtcdEntry: Hashable, Sendable {
    /// The key's bytes.
    public let keyBytes: [UInt8]
    /// The value's bytes.
    public let bytes: [UInt8]
    /// The revision that wrote this value.
    public let revision: Int64
    /// The revision that created the key.
    public let createRevision: Int64
    /// The number of writes to the key since its creation, starting at 1.
    public let version: Int64
    /// The lease that the key is attached to.
    public let lease: EtcdLease?

    /// The key as text; invalid UTF-8 becomes U+FFFD.
    public var key: String { String(decoding: self.keyBytes, as: UTF8.self) }
    /// The value as text; invalid UTF-8 becomes U+FFFD.
    public var text: String { String(decoding: self.bytes, as: UTF8.self) }

    init(_ pair: KeyValue) {
        self.keyBytes = pair.key
        self.bytes = pair.value
        self.revision = pair.modRevision
        self.createRevision = pair.createRevision
        self.version = pair.version
        self.lease = pair.lease == 0 ? nil : EtcdLease(id: pair.lease)
    }
}

extension EtcdClient {
    /// Reads a key linearizably.
    ///
    /// - Parameters:
    ///   - key: The key.
    ///   - revision: The revision to read at; nil for the latest.
    /// - Returns: The entry, or nil if the key does not exist.
    /// - Throws: `EtcdClientError`.
    public func get(
        _ key: some EtcdBytes,
        at revision: Int64? = nil
    ) async throws(EtcdClientError) -> EtcdEntry? {
        try await self.range(RangeRequest(key: key.etcdBytes, revision: revision ?? 0))
            .kvs.first.map(EtcdEntry.init)
    }

    /// Writes a key.
    ///
    /// - Parameters:
    ///   - key: The key.
    ///   - value: The new value.
    ///   - lease: The lease to attach the key to; nil detaches it from any previous lease.
    /// - Returns: The revision of the write.
    /// - Throws: `EtcdClientError`; check `mayHaveHappened` before repeating the write.
    @discardableResult
    public func put(
        _ key: some EtcdBytes,
        _ value: some EtcdBytes,
        lease: EtcdLease? = nil
    ) async throws(EtcdClientError) -> Int64 {
        let request = PutRequest(key: key.etcdBytes, value: value.etcdBytes, lease: lease?.id ?? 0)
        return try await self.put(request).header?.revision ?? 0
    }

    /// Deletes a key; returns false if it did not exist.
    @discardableResult
    public func delete(_ key: some EtcdBytes) async throws(EtcdClientError) -> Bool {
        try await self.deleteRange(DeleteRangeRequest(key: key.etcdBytes)).deleted > 0
    }

    /// Atomically deletes all keys with a prefix, and returns their number.
    @discardableResult
    public func delete(prefix: some EtcdBytes) async throws(EtcdClientError) -> Int {
        let keys = Prefixed(prefix)
        let request = DeleteRangeRequest(key: keys.key, rangeEnd: keys.end)
        return Int(try await self.deleteRange(request).deleted)
    }
}
