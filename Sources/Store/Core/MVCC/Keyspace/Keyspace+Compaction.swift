import Basics
public import EtcdAPI
import StoreBasics

#if PlantedBugs
import PlantedBugs
#endif

/// The progress of a physical compaction, which deletes compacted rows from the backend.
struct CompactionProgress: Equatable, Sendable {
    var revision: Int64
    var next: Revision
    /// The hash of the rows before `next`; nil if an unfinished earlier compaction may have deleted
    /// rows that the hash needs.
    var hash: KeyspaceHash?
}

/// The keys in the bucket `meta` that record the scheduled and the finished compaction.
enum CompactionRows {
    static var scheduledKey: [UInt8] { Array("scheduledCompactRev".utf8) }
    static var finishedKey: [UInt8] { Array("finishedCompactRev".utf8) }

    /// Decodes the revision stored under either key.
    static func revision(_ value: Span<UInt8>) throws(RowFault) -> Int64 {
        guard let noted = RevisionKey.parse(value)?.revision.main, noted <= StoredRow.revisionMax
        else { throw RowFault("the compaction progress is not a valid revision") }
        return noted
    }
}

/// Logical and physical compaction.
///
/// `compact` immediately rejects reads of older revisions and writes `scheduledCompactRev`.
/// `compactStep` then deletes rows in bounded steps, oldest first, and compacts a key's index entry
/// on reaching its first row. The last step writes `finishedCompactRev`. Both markers are committed
/// in the same batches as all other writes.
///
/// If the scheduled revision is above the finished one after a crash, physical compaction restarts
/// from the first row. Rows already deleted do not matter, because each row is self-contained (cf.
/// etcd #17780).
///
/// Physical compaction also hashes the rows that it scans; see `compactionHash(at:)`. A large value
/// contributes its stored checksum, so it is not read.
extension Keyspace {
    /// How many bytes around a deleted row a backend may rewrite.
    private static var neighbourBytes: Int { 32 << 10 }

    /// Whether a physical compaction is unfinished.
    public var isCompacting: Bool { self.compaction != nil }
    /// The target revision of the physical compaction in progress, if any.
    public var compacting: Int64? { self.compaction?.revision }

    /// Whether physical compaction has deleted the rows of all compactions up to `revision`.
    public func hasPurged(_ revision: Int64) -> Bool {
        !self.isCompacting || self.finishedRevision >= revision
    }

    /// Compacts the history before `revision`, which itself stays readable.
    ///
    /// - Throws: `compacted` or `futureRev`.
    public func compact(_ revision: Int64) throws(EtcdError) {
        guard revision > self.compactRevision else { throw .compacted }
        guard revision <= self.currentRevision else { throw .futureRev }
        // A physical compaction that is urgent, or is computing a hash, finishes first. Any other
        // restarts with the new revision as its target.
        if !self.isCompacting || self.compaction?.hash == nil && !self.isCompactionUrgent {
            let hash = self.isCompacting ? nil : self.emptyHash(at: revision)
            self.compaction = CompactionProgress(revision: revision, next: Revision(0), hash: hash)
        }
        self.compactRevision = revision
        #if PlantedBugs
        if PlantedBug.compactRevisionForgotten.isAlive { return }
        #endif
        self.store.put(
            .meta,
            CompactionRows.scheduledKey.span,
            RevisionKey.encode(Revision(revision)).span
        )
    }

    /// Runs one step of physical compaction, scanning up to `limit` rows and about `bytesMax`
    /// bytes.
    ///
    /// A kept value that the scan omits counts towards `bytesMax` only as far as deleting its
    /// neighbours may rewrite it. Returns true when compaction has finished.
    public func compactStep(limit: Int, bytesMax: Int = Int.max) -> Bool {
        precondition(limit > 0, "a step must examine at least one record")
        guard let progress = self.compaction else { return true }
        self.purgedRevision = max(self.purgedRevision, progress.revision)
        var doomed: [[UInt8]] = []
        var (hash, seen, bytes) = (progress.hash, 0, 0)
        var (survivingBytes, skippedBytes) = (0, 0)
        var next: Revision?
        let start = RevisionKey.encode(progress.next)
        self.store.scanRevisions(from: start.span, releasesPages: false) { key, value, omitted in
            let revision = RevisionKey.decode(key).revision
            guard revision.main <= progress.revision else { return false }
            let rewritten = min(skippedBytes, doomed.count * Self.neighbourBytes)
            guard seen < limit, bytes + rewritten < bytesMax else {
                next = revision
                return false
            }
            seen += 1
            bytes += value.count
            let name = value.extracting(Self.name(inRow: value))
            let survives = self.survives(name, revision, progress.revision)
            let omittedBytes = omitted?.bytes ?? 0
            if survives {
                survivingBytes += value.count + omittedBytes
                skippedBytes += omittedBytes
            } else {
                doomed.append(key.copied)
                bytes += omittedBytes
            }
            if let begun = hash, survives || revision.main > begun.compactRevision {
                hash?.hash = CRC32C.update(CRC32C.update(begun.hash, key), value, with: omitted)
            }
            return true
        }
        for key in doomed { self.store.delete(.key, key.span) }
        self.counts.compactedRows &+= doomed.count
        self.counts.examinedRows &+= seen
        self.counts.rewrittenBytes &+= min(survivingBytes, doomed.count * Self.neighbourBytes)
        if let next {
            self.compaction = CompactionProgress(
                revision: progress.revision,
                next: next,
                hash: hash
            )
        } else {
            if let hash { self.remember(compactionHash: hash) }
            self.finishCompaction(progress.revision)
        }
        return !self.isCompacting
    }

    /// Compacts a key's index entry at `main`, and returns whether the row at `revision` is kept.
    private func survives(_ key: Span<UInt8>, _ revision: Revision, _ main: Int64) -> Bool {
        guard let handle = self.index.keys.find(key) else { return false }
        guard let oldest = self.index.compact(handle, at: main) else { return false }
        return oldest <= revision
    }

    private func finishCompaction(_ revision: Int64) {
        self.finishedRevision = revision
        self.compaction =
            revision < self.compactRevision
            ? CompactionProgress(revision: self.compactRevision, next: Revision(0)) : nil
        #if PlantedBugs
        if PlantedBug.compactRevisionForgotten.isAlive { return }
        #endif
        self.store.put(
            .meta,
            CompactionRows.finishedKey.span,
            RevisionKey.encode(Revision(revision)).span
        )
    }
}
