import Basics
public import EtcdAPI
import StoreBasics

/// etcd's multi-version key-value store, as a deterministic state machine.
///
/// Each transaction that writes creates one main revision, and each of its changes gets a sub
/// revision. The backend stores one row per change: an encoded KeyValue under its revision, which
/// is copied into responses without decoding. An in-memory index, rebuilt on open, maps keys to
/// revisions. Any revision from the compact revision on can be read.
///
/// The effect of an entry depends only on its content and the stored rows. Requests are validated
/// before the first write, so a rejected one changes nothing.
///
/// The methods named after requests append the encoded response to a writer, using `header` with
/// the revision filled in. A member that discards the responses may reuse one buffer.
public final class Keyspace<Store: Backend> {
    /// The backend, which the caller commits; only the keyspace may modify the buckets that it
    /// uses.
    public var store: Store
    /// The lessor: grant and revoke through the keyspace, but drive expiry on it directly.
    public var lessor: Lessor
    /// The revision of the last transaction that changed something; 1 in a new store.
    public internal(set) var currentRevision: Int64
    /// The oldest revision that can be read; -1 when nothing was compacted.
    public internal(set) var compactRevision: Int64
    var compaction: CompactionProgress?
    /// The latest revision whose physical compaction may have begun; at most `compactRevision`.
    var purgedRevision: Int64
    /// The target of the last physical compaction that has finished since the keyspace was opened.
    var finishedRevision: Int64 = -1
    /// While this is set, a physical compaction neither pauses nor restarts for a later revision.
    public var isCompactionUrgent = false
    /// Every uncompacted revision above this one has a row; an edited backup may have gaps below
    /// it.
    var contiguousAfter: Int64
    /// The hashes of the last compactions, oldest first.
    var compactionHashes: [KeyspaceHash] = []
    public internal(set) var counts = KeyspaceCounts()

    var index: KeyIndex
    /// The changes of the latest transaction, in order.
    public internal(set) var changes: [KeyChange] = []
    /// The encoded rows of `changes`, one after the other.
    var changedRows = WireWriter()

    /// Scratch buffers for the key and the value of a row.
    var rowKey: [UInt8] = []
    var row = WireWriter()
    /// A scratch buffer for the keys that a range matches.
    var found: [FoundKey] = []
    var deferral = RowDeferral()
    /// The cached key counts of paginated ranges, oldest first.
    var pageCounts: [PageCount] = []

    /// Watch responses that the caller has yet to send.
    public var watchMessages = WatchMessages()
    /// The header for watch responses, without the revision.
    public var watchHeader = ResponseHeader()
    var watches: WatchTable
    /// A scratch buffer for the watch events of one transaction.
    var liveEvents = LiveEvents()

    /// Opens the keyspace over the rows of `store`, and rebuilds the index from them.
    ///
    /// - Throws: `RowFault` if a row is corrupt.
    public init(
        checking store: Store,
        leases: LeaseSettings = LeaseSettings(),
        watches: WatchSettings = WatchSettings()
    ) throws(RowFault) {
        var image = try KeyspaceImage(store, Lessor(leases))
        while try !image.step(rows: 10_000) {}
        self.store = image.store
        self.lessor = image.lessor
        self.index = image.index
        self.currentRevision = image.currentRevision
        self.compactRevision = image.compactRevision
        self.purgedRevision = image.compactRevision
        self.contiguousAfter = image.contiguousAfter
        self.compaction = image.compaction
        self.watches = WatchTable(watches)
    }

    /// Opens the keyspace over a trusted backend, such as one in memory; traps on a corrupt row.
    public convenience init(
        _ store: Store,
        leases: LeaseSettings = LeaseSettings(),
        watches: WatchSettings = WatchSettings()
    ) {
        do throws(RowFault) {
            try self.init(checking: store, leases: leases, watches: watches)
        } catch {
            preconditionFailure("\(error)")
        }
    }

    public var keyCount: Int { self.index.liveCount }

    /// The revision that reads see: `currentRevision`, plus 1 once the open transaction has
    /// written.
    var revisionInTransaction: Int64 {
        self.changes.isEmpty || !self.isInTransaction
            ? self.currentRevision : self.currentRevision + 1
    }

    var isInTransaction = false

    /// Runs `body` as one transaction, whose changes make one revision.
    func transact<Result, Failure: Error>(
        _ body: () throws(Failure) -> Result
    ) throws(Failure) -> Result {
        self.changes.removeAll(keepingCapacity: true)
        self.changedRows.removeAll()
        self.isInTransaction = true
        defer { self.isInTransaction = false }
        let result = try body()
        guard !self.changes.isEmpty else { return result }
        self.currentRevision += 1
        self.tellChanges()
        return result
    }

    /// Appends a response header with the given revision.
    static func write(
        _ header: ResponseHeader,
        at revision: Int64,
        into writer: inout WireWriter
    ) {
        var header = header
        header.revision = revision
        writer.message(1, header)
    }
}

extension Keyspace {
    func write(_ key: [UInt8], _ value: [UInt8], lease: Int64) {
        let revision = Revision(self.currentRevision + 1, Int64(self.changes.count))
        let (handle, state) = self.index.put(key.span, revision)
        self.row.removeAll()
        self.row.bytes(1, key)
        self.row.int64(2, state.created)
        self.row.int64(3, revision.main)
        self.row.int64(4, state.version)
        self.row.bytes(5, value)
        self.row.int64(6, lease)
        self.index.records[handle].rowBytes = UInt32(exactly: self.row.bytes.count) ?? 0
        self.attach(handle, to: lease)
        self.counts.puts &+= 1
        self.counts.putBytes &+= key.count &+ value.count
        self.store(revision, handle, isDeletion: false)
    }

    func delete(_ handle: UInt32) {
        let revision = Revision(self.currentRevision + 1, Int64(self.changes.count))
        self.row.removeAll()
        self.index.keys.withKey(handle) { key in
            self.row.message(1, encoded: key)
        }
        self.index.delete(handle, revision)
        self.attach(handle, to: 0)
        self.store(revision, handle, isDeletion: true)
    }

    private func attach(_ handle: UInt32, to lease: Int64) {
        let previous = self.lessor.attach(handle, to: lease, self.index.keys)
        self.index.recordLeaseChange(handle, from: previous, to: lease)
    }

    private func store(_ revision: Revision, _ handle: UInt32, isDeletion: Bool) {
        RevisionKey.write(revision, isDeletion: isDeletion, to: &self.rowKey)
        // With exclusivity checks disabled, Swift cannot borrow a span from a class property.
        let (rowKey, row) = (self.rowKey, self.row.bytes)
        self.store.put(.key, rowKey.span, row.span)
        self.counts.writtenBytes &+= rowKey.count &+ row.count &+ KeyspaceCounts.rowOverhead
        let start = self.changedRows.bytes.count
        self.changedRows.raw(row.span)
        self.changes.append(
            KeyChange(
                revision: revision,
                isDeletion: isDeletion,
                handle: handle,
                row: start..<self.changedRows.bytes.count
            )
        )
    }

    func readRow(_ revision: Revision, _ body: (Span<UInt8>) -> Void) {
        var key: [UInt8] = []
        swap(&key, &self.rowKey)
        RevisionKey.write(revision, isDeletion: false, to: &key)
        let isThere = self.store.read(.key, key.span, body)
        swap(&key, &self.rowKey)
        if !isThere { self.store.stop(missing: revision.main) }
    }

    func keyValue(_ revision: Revision) -> KeyValue {
        var decoded: KeyValue?
        self.readRow(revision) { decoded = try? KeyValue(decoding: $0) }
        guard let decoded else {
            preconditionFailure("invalid KeyValue at revision \(revision)")
        }
        return decoded
    }
}

/// One put or deletion of the latest transaction.
///
/// It is not nested in `Keyspace`, where it would be generic and need a type metadata lookup on
/// every read.
public struct KeyChange: Sendable {
    public var revision: Revision
    public var isDeletion: Bool
    /// The key's handle in the index.
    var handle: UInt32
    /// Where its row is in the keyspace's `changedRows`.
    var row: Range<Int>
}
