import Raft
import Storage

/// Background file work: purges old snapshots and WAL segments, and preallocates the next segment.
struct Housekeeping {
    private(set) var isOnItsWay = false

    private var steps: [DiskStep] = []
    private var number: UInt64 = 0
    /// The snapshot files that are kept, oldest first.
    private var snapshots: [(term: UInt64, index: UInt64)]
    private let snapshotsKept: Int
    private let segmentsKept: Int
    /// The snapshot indices of received databases that Raft may ignore, and of those being deleted.
    private var received: [UInt64] = []
    private var doomed: [UInt64] = []
    /// The index of the newest snapshot that the WAL records.
    private var newestSnapshotIndex: UInt64?
    /// The number of WAL segments that the last purge left; nil after a new snapshot.
    private var segmentCountAfterPurge: Int?
    /// Whether the queued steps, or the batch in flight, preallocate a WAL segment.
    private var preparesSpare = false
    private var isSpareOnItsWay = false

    init(snapshotFiles: [(term: UInt64, index: UInt64)], _ options: borrowing ReplicaOptions) {
        self.snapshots = snapshotFiles
        self.snapshotsKept = options.snapshotsKept
        self.segmentsKept = options.segmentsKept
    }

    /// Registers a snapshot file, and schedules the purge of surplus snapshots and their WAL
    /// segments.
    mutating func keep(_ metadata: SnapshotMetadata) {
        // A crash can leave a later file that the WAL does not record, which must not displace this one.
        let file = (term: metadata.term, index: metadata.index)
        self.snapshots.removeAll { $0 == file }
        let olderCount = self.snapshots.count { $0.index <= file.index }
        self.snapshots.insert(file, at: olderCount)
        let surplus = olderCount + 1 - self.snapshotsKept
        if surplus > 0 {
            for old in self.snapshots.prefix(surplus) {
                self.steps.append(.remove(.snapshot(term: old.term, index: old.index)))
            }
            self.steps.append(.syncDirectory(.snap))
            self.snapshots.removeFirst(surplus)
        }
        self.newestSnapshotIndex = file.index
        self.segmentCountAfterPurge = nil
    }

    // Received databases, by the indices of their snapshots.

    var hasReceivedDatabases: Bool { !self.received.isEmpty }

    /// Registers a received database; false if another thread may be deleting that file.
    ///
    /// That happens when Raft ignored an earlier MsgSnap with the same index.
    mutating func receive(database index: UInt64) -> Bool {
        self.received.append(index)
        return !self.doomed.contains(index)
    }

    mutating func installed(database index: UInt64) { self.received.removeAll { $0 == index } }

    mutating func removeReceivedDatabases(but used: [UInt64]) {
        self.doomed = self.received.filter { !used.contains($0) }
        self.received.removeAll { !used.contains($0) }
        for index in self.doomed { self.steps.append(.remove(.receivedDatabase(index: index))) }
    }

    // Batches.

    /// Schedules the purge of old WAL segments and the preallocation of the next one.
    ///
    /// The newest snapshot's segments always stay. Those of older snapshots stay within
    /// `segmentsKept`, so a new segment starts a purge, as a new snapshot does.
    mutating func prepareSpare(_ wal: inout WALWriter) {
        let wantedSpare = wal.wantsSpare
        if let oldest = self.snapshots.first, let newest = self.newestSnapshotIndex,
            wal.segments.count != self.segmentCountAfterPurge
        {
            let limit = wal.segments.suffix(self.segmentsKept).first?.index ?? 0
            wal.release(below: min(max(oldest.index, limit), newest), into: &self.steps)
            self.segmentCountAfterPurge = wal.segments.count
        }
        if wal.wantsSpare { wal.prepareSpare(into: &self.steps) }
        self.preparesSpare = wantedSpare
    }

    mutating func takeBatch() -> DiskBatch? {
        guard !self.steps.isEmpty else { return nil }
        self.number += 1
        self.isOnItsWay = true
        self.isSpareOnItsWay = self.preparesSpare
        self.preparesSpare = false
        defer { self.steps.removeAll() }
        return DiskBatch(number: self.number, steps: self.steps)
    }

    mutating func done(_ number: UInt64, _ wal: inout WALWriter) {
        precondition(
            self.isOnItsWay && number == self.number,
            "housekeeping \(number) is not under way"
        )
        self.isOnItsWay = false
        self.doomed.removeAll()
        if self.isSpareOnItsWay { wal.spareBecameReady() }
        self.isSpareOnItsWay = false
    }
}
