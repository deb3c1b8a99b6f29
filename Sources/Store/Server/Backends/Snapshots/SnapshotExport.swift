import Basics
import Bolt
import MVCC
import StoreBasics
import Synchronization

/// The committed rows as etcd's database file, made piece by piece in constant memory.
///
/// Rows are read twice: once for their sizes, from which the length of the file and the place of
/// everything in it follow, and once to be written. The snapshot shows the same rows both times,
/// whatever is committed meanwhile. Every bucket that etcd knows is in the file, empty or not: a
/// member of etcd's stops when it misses one.
///
/// Any thread may ask for a piece; none but the asking one is busy with it.
public final class SnapshotExport: Sendable {
    public let fileBytes: Int

    private struct State: Sendable {
        let snapshot: LMDBSnapshot
        let storageVersion: [UInt8]?
        var writer: BoltWriter
        /// The buckets not ended yet; the first has begun if `hasBegun`.
        var buckets = Bucket.byName[...]
        var hasBegun = false
        /// Where the next row is looked for.
        var start: [UInt8] = []
        var isFinished = false
    }

    private let state: Mutex<State>

    /// Measures the rows, in a walk over all of them, and takes the snapshot over.
    ///
    /// - Parameters:
    ///   - snapshot: The rows.
    ///   - storageVersion: What the file is to say of its form, whatever the rows say; nil for nothing, as
    ///     before etcd 3.6.
    /// - Throws: When the snapshot was taken away.
    public init(_ snapshot: LMDBSnapshot, storageVersion: String? = nil) throws(LMDBError) {
        let version = storageVersion.map { Array($0.utf8) }
        var plan = BoltPlan()
        let start: [UInt8] = []
        for bucket in Bucket.byName {
            plan.bucket(Array(bucket.name.utf8))
            snapshot.scan(bucket, from: start, storageVersion: version) { key, value in
                plan.row(keyBytes: key.count, valueBytes: value.count)
                return true
            }
        }
        try snapshot.confirm()
        let layout = plan.finish()
        self.fileBytes = layout.fileBytes
        self.state = Mutex(
            State(snapshot: snapshot, storageVersion: version, writer: BoltWriter(layout))
        )
    }

    deinit {
        self.end()
    }

    /// Makes the next bytes of the file.
    ///
    /// - Parameter count: About how many; a row that is longer comes whole.
    /// - Returns: The bytes, or nil behind the last.
    /// - Throws: When the snapshot was taken away; the file cannot be ended then.
    public func next(_ count: Int) throws(LMDBError) -> [UInt8]? {
        try self.state.withLock { state throws(LMDBError) in
            while state.writer.outputBytes < count, !state.isFinished {
                try Self.advance(&state, to: count)
            }
            guard state.writer.outputBytes > 0 else { return nil }
            var bytes: [UInt8] = []
            bytes.reserveCapacity(state.writer.outputBytes)
            state.writer.withOutput { bytes.append(copying: $0) }
            state.writer.clearOutput()
            return bytes
        }
    }

    /// Lets the snapshot go before the file is whole; nothing comes any more.
    public func end() {
        self.state.withLock { state in
            state.isFinished = true
            state.snapshot.end()
        }
    }

    /// Writes rows of one bucket until there is enough, and ends the file behind the last bucket.
    private static func advance(_ state: inout State, to count: Int) throws(LMDBError) {
        guard let bucket = state.buckets.first else {
            state.writer.finish()
            state.isFinished = true
            state.snapshot.end()
            return
        }
        if !state.hasBegun {
            state.writer.bucket(Array(bucket.name.utf8))
            state.hasBegun = true
            state.start.removeAll(keepingCapacity: true)
        }
        var isInside = false
        let (start, version) = (state.start, state.storageVersion)
        state.snapshot.scan(bucket, from: start, storageVersion: version) { key, value in
            if state.writer.outputBytes >= count {
                isInside = true
                state.start.removeAll(keepingCapacity: true)
                state.start.append(copying: key)
                return false
            }
            state.writer.row(key, value)
            return true
        }
        try state.snapshot.confirm()
        if isInside { return }
        state.buckets.removeFirst()
        state.hasBegun = false
    }
}

extension LMDBSnapshot {
    /// Scans as if the row `storageVersion` of `meta` had this value.
    ///
    /// A member keeps no such row of its own; one that it has came with etcd's file, and may be out of date.
    fileprivate func scan(
        _ bucket: Bucket,
        from start: [UInt8],
        storageVersion: [UInt8]?,
        _ body: (Span<UInt8>, Span<UInt8>) -> Bool
    ) {
        guard bucket == .meta else { return self.scan(bucket, from: start.span, body) }
        let name = Array("storageVersion".utf8)
        var due = ByteOrder.precedes(name, start) ? nil : storageVersion
        var goesOn = true
        self.scan(bucket, from: start.span) { key, value in
            let order = ByteOrder.compare(key, name.span)
            if order >= 0, let version = due.take() { goesOn = body(name.span, version.span) }
            if goesOn, order != 0 { goesOn = body(key, value) }
            return goesOn
        }
        if goesOn, let version = due { _ = body(name.span, version.span) }
    }
}

extension Bucket {
    /// All buckets in the order of their names, in which a database file has them.
    static let byName = Bucket.allCases.sorted {
        $0.name.utf8.lexicographicallyPrecedes($1.name.utf8)
    }
}
