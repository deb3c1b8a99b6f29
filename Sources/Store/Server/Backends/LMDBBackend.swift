import Basics
public import MVCC

/// The rows of a member, in LMDB and in what is not yet there.
///
///     open batch          what the core has changed since `seal`
///     sealed batches      on their way to the disk, newest first
///     committed rows      the file, as of some commit that this thread knows of or a later one
///
/// A read sees the newest of these that knows the row. It does not matter whether the file already
/// has a sealed batch: the batch says the same. A batch is dropped by `committed`, on the owner's
/// thread, when the file has it. Its own transaction ends with each call, so it holds back no page
/// between calls.
///
/// Everything here belongs to one thread, the owner's; only a `SealedBatch` and a `RevisionView` leave it.
public final class LMDBBackend: Backend {
    /// Nil over a build, which commits nothing.
    private let database: LMDBDatabase?
    private let generation: UInt64
    private var committedRows: ReadTransaction
    private var open = Batch()
    /// Oldest first.
    private var sealed: [SealedBatch] = []
    /// A committed batch, whose room serves a later one.
    private var spare = Batch()
    /// The most that it keeps, in bytes; a batch that grew while nothing could be committed is no
    /// measure for the next.
    private static let spareBytesMax = 32 << 20
    private var lastNumber: UInt64

    /// Reads and changes the rows of `database`, which has one backend at a time.
    public init(_ database: LMDBDatabase) throws(LMDBError) {
        self.database = database
        let current = database.current
        self.generation = current.generation
        self.lastNumber = current.committed
        self.committedRows = try ReadTransaction(current.environment)
    }

    /// Looks at the rows of a finished build; what is changed here counts nowhere.
    public init(_ build: LMDBBuild) throws(LMDBError) {
        self.database = nil
        self.generation = 0
        self.lastNumber = 0
        self.committedRows = try build.rowsForReading()
    }

    /// How many rows the open batch has written or deleted, each time counted.
    public var openChanges: Int { self.open.changes }
    public var openBytes: Int { self.open.bytes }
    /// How many batches were sealed and not committed.
    public var sealedCount: Int { self.sealed.count }

    /// Closes the open batch and begins the next.
    ///
    /// - Returns: What the database is to commit, behind all that were sealed before.
    public func seal() -> SealedBatch {
        self.lastNumber += 1
        let batch = SealedBatch(
            number: self.lastNumber,
            generation: self.generation,
            rows: self.open
        )
        self.open = self.spare
        self.spare = Batch()
        // Not before now: while the database's thread holds the rows, emptying them would allocate anew.
        self.open.removeAll()
        self.sealed.append(batch)
        return batch
    }

    /// Drops the batches up to this one, which the database has committed.
    ///
    /// Also takes up the file that a defragmentation has put in place of the other.
    public func committed(_ number: UInt64) {
        guard let current = self.database?.current else {
            preconditionFailure("a build commits nothing")
        }
        precondition(
            current.generation == self.generation,
            "another content was installed; this backend is no longer the database's"
        )
        precondition(number <= current.committed, "batch \(number) is not committed")
        if current.environment !== self.committedRows.environment {
            do { self.committedRows = try ReadTransaction(current.environment) } catch {
                stopMember(error)
            }
        }
        while let first = self.sealed.first, first.number <= number {
            self.sealed.removeFirst()
            self.spare = first.bytes > Self.spareBytesMax ? Batch() : first.rows
        }
    }

    public func put(_ bucket: Bucket, _ key: Span<UInt8>, _ value: Span<UInt8>) {
        Self.check(key)
        self.open.put(bucket, key, value)
    }

    public func delete(_ bucket: Bucket, _ key: Span<UInt8>) {
        Self.check(key)
        self.open.delete(bucket, key)
    }

    public func read(
        _ bucket: Bucket,
        _ key: Span<UInt8>,
        _ body: (Span<UInt8>) -> Void
    ) -> Bool {
        self.readUncommitted(bucket, key, body) ?? self.committedRows.read(bucket, key, body)
    }

    public func read(
        _ bucket: Bucket,
        keys: Span<UInt8>,
        keyBytes: Int,
        _ body: (Span<UInt8>) -> Void
    ) -> Bool {
        // The keys from `unread` up to the current one are in no batch.
        var unread = 0
        for start in stride(from: 0, to: keys.count, by: keyBytes) {
            let key = keys.extracting(start..<start + keyBytes)
            guard self.readUncommitted(bucket, key, { _ in }) != nil else { continue }
            let earlier = keys.extracting(unread..<start)
            guard self.committedRows.read(bucket, keys: earlier, keyBytes: keyBytes, body),
                self.readUncommitted(bucket, key, body) == true
            else { return false }
            unread = start + keyBytes
        }
        let rest = keys.extracting(unread..<keys.count)
        return self.committedRows.read(bucket, keys: rest, keyBytes: keyBytes, body)
    }

    /// Reads a row from the newest batch that knows it; nil if none does.
    private func readUncommitted(
        _ bucket: Bucket,
        _ key: Span<UInt8>,
        _ body: (Span<UInt8>) -> Void
    ) -> Bool? {
        let place = Int(bucket.rawValue)
        if let isThere = self.open.buckets[place].read(key, body) { return isThere }
        for batch in self.sealed.reversed() {
            if let isThere = batch.rows.buckets[place].read(key, body) { return isThere }
        }
        return nil
    }

    /// Calls `body` with rows in ascending order until it returns false.
    public func scan(
        _ bucket: Bucket,
        from start: Span<UInt8>,
        _ body: (_ key: Span<UInt8>, _ value: Span<UInt8>) -> Bool
    ) {
        var overlay = self.overlay(bucket, from: start)
        self.committedRows.walk(bucket, from: start) { walk in
            overlay.merge(&walk) { key, value, _ in body(key, value) }
        }
    }

    private func overlay(_ bucket: Bucket, from start: Span<UInt8>) -> Overlay {
        let place = Int(bucket.rawValue)
        var overlay = Overlay()
        overlay.add(self.open.buckets[place], from: start)
        for batch in self.sealed.reversed() { overlay.add(batch.rows.buckets[place], from: start) }
        return overlay
    }

    public func committedRevisions() -> (any CommittedRevisions)? {
        let environment = self.committedRows.environment
        guard environment.format.hasBlocks(in: .key) else { return nil }
        let uncommitted =
            self.sealed.lazy.compactMap(\.rows.firstRevision).first ?? self.open.firstRevision
        return RevisionView(environment, end: uncommitted ?? .max)
    }

    public func stop(missing revision: Int64) -> Never { Self.stop(missing: revision) }

    static func stop(missing revision: Int64) -> Never {
        stopMember("the file is damaged (revision \(revision) is missing)")
    }

    public func scanRevisions(
        from start: Span<UInt8>,
        releasesPages: Bool,
        _ body: (_ key: Span<UInt8>, _ row: Span<UInt8>, _ omitted: OmittedValue?) -> Bool
    ) {
        var overlay = self.overlay(.key, from: start)
        self.committedRows.walk(.key, from: start, omitsValues: true) { walk in
            overlay.merge(&walk, body)
            if releasesPages { walk.walked.letGoOfStretch(self.committedRows.environment.pages) }
        }
    }

    public func value(_ bucket: Bucket, _ key: [UInt8]) -> [UInt8]? {
        var copy: [UInt8]?
        _ = self.read(bucket, key.span) { value in
            copy = []
            copy?.append(copying: value)
        }
        return copy
    }

    private static func check(_ key: Span<UInt8>) {
        precondition(
            1...RowKey.countMax ~= key.count,
            "a record's key has 1 to \(RowKey.countMax) bytes, not \(key.count)"
        )
    }
}

extension BatchRows {
    /// Calls `body` with the value that the batch gives a row.
    ///
    /// Returns true then, false when the batch deletes the row, nil when it does not know it.
    fileprivate func read(_ key: Span<UInt8>, _ body: (Span<UInt8>) -> Void) -> Bool? {
        guard let row = self.find(key) else { return nil }
        if row.isDeleted { return false }
        body(self.bytes.span.extracting(row.valueRange))
        return true
    }
}
