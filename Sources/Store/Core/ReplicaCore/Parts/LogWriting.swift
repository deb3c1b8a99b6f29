import Raft
import Storage

/// What raft wants durable, on its way to the log's files: one batch at a time.
struct LogWriting {
    /// Writes that are durable and that raft has not heard of, in order.
    var durable: [LogWrite] = []
    /// What is done to the files beside the batches.
    var housekeeping: Housekeeping
    /// The number of the last batch.
    private(set) var batchNumber: UInt64 = 0
    /// For how long that batch has been pending; 0 once it is durable.
    private(set) var pendingTicks: UInt64 = 0
    /// How long the last durable batch took.
    private(set) var lastSyncTicks: UInt64 = 0

    private var wal: WALWriter
    /// The state that the log was last given.
    private var state: HardState
    /// The commit index that the WAL must record without waiting for other writes.
    private var commitMin: UInt64 = 0
    /// Writes that no batch carries yet, and those of the batch on its way.
    private var waiting: [LogWrite] = []
    private var inBatch: [LogWrite] = []
    /// A snapshot of this member's own whose file is to be written, and the one that the batch writes.
    private var snapshotToSave: Snapshot?
    private var snapshotInBatch: Snapshot?
    private var isBatchOnItsWay = false
    /// Whether that batch takes the room that was prepared.
    private var takesSpare = false

    init(_ log: ReplicaLog, _ state: HardState, _ options: borrowing ReplicaOptions) {
        self.state = state
        self.wal = log.writer
        self.wal.set(state)
        self.housekeeping = Housekeeping(snapshotFiles: log.snapshotFiles, options)
        // The limits may have been lowered, or a crash may have prevented a removal.
        if log.snapshotIndex > 0 { self.housekeeping.keep(log.snapshot.metadata) }
    }

    /// Whether every entry that is not durable yet is empty, as a `SyncProbe` is.
    var holdsOnlyEmptyEntries: Bool {
        [self.inBatch, self.waiting].joined().allSatisfy { $0.entries.allSatisfy(\.data.isEmpty) }
    }

    mutating func add(_ write: LogWrite) { self.waiting.append(write) }

    /// Has the next batch record that an applied entry is committed, even if nothing else is to be written.
    mutating func persistCommit(of index: UInt64) { self.commitMin = index }

    mutating func advance(ticks: UInt64) {
        if self.isBatchOnItsWay { self.pendingTicks += ticks }
    }

    /// Has a snapshot written whose commit is durable.
    mutating func save(_ snapshot: Snapshot) { self.snapshotToSave = snapshot }

    /// Everything that waits for the disk as one batch, unless one is on its way.
    ///
    /// Writes that need no disk are durable at once: what they promise stands already.
    mutating func takeBatch() -> DiskBatch? {
        let hasWork =
            !self.waiting.isEmpty || self.snapshotToSave != nil
            || self.wal.state.commit < self.commitMin
        guard !self.isBatchOnItsWay, hasWork else { return nil }
        var steps: [DiskStep] = []
        let segment = self.wal.segments.last
        for write in self.waiting { self.log(write, &steps) }
        _ = self.wal.flush(into: &steps, commitMin: self.commitMin)
        if let snapshot = self.snapshotToSave {
            self.wal.save(snapshot, into: &steps)
            self.snapshotInBatch = snapshot
            self.snapshotToSave = nil
        }
        guard !steps.isEmpty else {
            self.durable.append(contentsOf: self.waiting)
            self.waiting.removeAll(keepingCapacity: true)
            return nil
        }
        swap(&self.inBatch, &self.waiting)
        self.batchNumber += 1
        self.isBatchOnItsWay = true
        // With room that was prepared or without: what it begins has a spare's name until it is done.
        self.takesSpare = self.wal.segments.last != segment
        return DiskBatch(number: self.batchNumber, steps: steps)
    }

    private mutating func log(_ write: LogWrite, _ steps: inout [DiskStep]) {
        if let state = write.hardState { self.state = state }
        if let snapshot = write.snapshot {
            // What came before lies in front of the mark, in a batch of its own.
            _ = self.wal.flush(into: &steps)
            self.wal.install(snapshot, state: self.state, into: &steps)
            // A file of an older one would never be opened.
            self.snapshotToSave = nil
        }
        self.wal.set(self.state)
        self.wal.append(write.entries)
    }

    /// Hears that the batch is durable; returns the snapshot of this member's own that it wrote.
    mutating func batchDone(_ number: UInt64) -> Snapshot? {
        precondition(
            self.isBatchOnItsWay && number == self.batchNumber,
            "batch \(number) completed but was not in flight"
        )
        self.isBatchOnItsWay = false
        self.lastSyncTicks = self.pendingTicks
        self.pendingTicks = 0
        self.takesSpare = false
        self.durable.append(contentsOf: self.inBatch)
        self.inBatch.removeAll(keepingCapacity: true)
        defer { self.snapshotInBatch = nil }
        return self.snapshotInBatch
    }

    /// The next housekeeping, unless one is on its way.
    ///
    /// - Parameters:
    ///   - installing: The index of a received snapshot that is being installed.
    ///   - pending: That of one which raft has taken; a turn that ran out of applications has not heard of
    ///     it yet.
    /// - Returns: Its steps, if there are any.
    mutating func takeHousekeeping(installing: UInt64?, pending: UInt64?) -> DiskBatch? {
        guard !self.housekeeping.isOnItsWay else { return nil }
        if self.housekeeping.hasReceivedDatabases {
            let logged = (self.waiting + self.inBatch + self.durable).map {
                $0.snapshot?.metadata.index
            }
            self.housekeeping.removeReceivedDatabases(
                but: (logged + [installing, pending]).compactMap(\.self)
            )
        }
        // Another thread would zero what the batch has just written to the room there was.
        if !self.takesSpare { self.housekeeping.prepareSpare(&self.wal) }
        return self.housekeeping.takeBatch()
    }

    mutating func housekeepingDone(_ number: UInt64) { self.housekeeping.done(number, &self.wal) }
}
