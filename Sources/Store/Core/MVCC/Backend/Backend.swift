/// A member's database: buckets of key-value pairs (rows), sorted by key.
///
/// Writes go into an open batch, like etcd's `BatchTx`, and reads see that batch on top of the
/// committed rows. The core never commits. It asks its caller to, which persists the batch
/// atomically; a crash before then reverts to the last commit. Calls return no errors, since a
/// failure stops the member. This keeps applying an entry deterministic.
///
/// Cores are generic over a backend, never use it as an existential, and call it synchronously on
/// the thread that owns it. Neither the closures nor the spans passed to them may outlive the call.
public protocol Backend {
    mutating func put(_ bucket: Bucket, _ key: Span<UInt8>, _ value: Span<UInt8>)

    /// Removes a row, if it is there.
    mutating func delete(_ bucket: Bucket, _ key: Span<UInt8>)

    /// Calls `body` with a row's value and returns true, or false when there is no such row.
    func read(_ bucket: Bucket, _ key: Span<UInt8>, _ body: (Span<UInt8>) -> Void) -> Bool

    /// Calls `body` with the values of several rows in order, and returns false at the first missing row.
    ///
    /// `keys` holds their keys one after the other, each `keyBytes` long.
    func read(
        _ bucket: Bucket,
        keys: Span<UInt8>,
        keyBytes: Int,
        _ body: (Span<UInt8>) -> Void
    ) -> Bool

    /// Calls `body` with the rows from `start` on, in ascending order, until it returns false.
    func scan(
        _ bucket: Bucket,
        from start: Span<UInt8>,
        _ body: (_ key: Span<UInt8>, _ value: Span<UInt8>) -> Bool
    )

    /// Scans the bucket `key`, but may leave the value out of a row's KeyValue.
    ///
    /// With `releasesPages`, even a short scan leaves none of its pages in the process's memory.
    func scanRevisions(
        from start: Span<UInt8>,
        releasesPages: Bool,
        _ body: (_ key: Span<UInt8>, _ row: Span<UInt8>, _ omitted: OmittedValue?) -> Bool
    )

    /// Nil if the backend has no view to give now, so that the caller has to read the rows itself.
    func committedRevisions() -> (any CommittedRevisions)?

    /// Stops the member, because a row that must exist was not found.
    func stop(missing revision: Int64) -> Never
}

extension Backend {
    public func committedRevisions() -> (any CommittedRevisions)? { nil }

    public func stop(missing revision: Int64) -> Never {
        preconditionFailure("revision \(revision) is not in the database")
    }

    public func scanRevisions(
        from start: Span<UInt8>,
        releasesPages: Bool,
        _ body: (_ key: Span<UInt8>, _ row: Span<UInt8>, _ omitted: OmittedValue?) -> Bool
    ) {
        self.scan(.key, from: start) { body($0, $1, nil) }
    }

    public func read(
        _ bucket: Bucket,
        keys: Span<UInt8>,
        keyBytes: Int,
        _ body: (Span<UInt8>) -> Void
    ) -> Bool {
        for start in stride(from: 0, to: keys.count, by: keyBytes) {
            guard self.read(bucket, keys.extracting(start..<start + keyBytes), body) else {
                return false
            }
        }
        return true
    }
}
