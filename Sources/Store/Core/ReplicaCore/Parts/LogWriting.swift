import Raft
import Storage

/// Batches Raft's writes into the WAL, with at most one batch in flight.
struct LogWriting {
    /// Durable writes that have not been reported to Raft yet, in order.
    var durable: [LogWrite] = []
    var housekeeping: Housekeeping
    /// The number of the last batch.
    private(set) var batchNumber: UInt64 = 0
    /// The age of the batch in flight; 0 if there is none.
    private(set) var pendingTicks: UInt64 = 0
    /// How long the last durable batch took.
    private(set) var lastSyncTicks: UInt64 = 0

    private var wal: WALWriter
    /// The latest hard state passed to the WAL.
    private var state: HardState
    /// The commit index that the WAL must record without waiting for other writes.
    private var commitMin: UInt64 = 0
    /// The writes queued for the next batch, and those of the batch in flight.
    private var waiting: [LogWrite] = []
    private var inBatch: [LogWrite] = []
    /// The local snapshot queued for the next batch, and the one in the batch in flight.
    private var snapshotToSave: Snapshot?
    private var snapshotInBatch: Snapshot?
    private var isBatchOnItsWay = false
    /// Whether the batch in flight starts a new WAL segment, and so uses the spare segment's file.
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

    /// Whether the batch in flight only appends entries, and nothing is queued behind it.
    var onlyAppends: Bool {
        self.waiting.isEmpty && self.snapshotToSave == nil && self.snapshotInBatch == nil
            && self.wal.state.commit >= self.commitMin && !self.takesSpare
            && self.inBatch.allSatisfy { $0.messages.isEmpty && $0.snapshot == nil }
    }

    mutating func add(_ write: LogWrite) { self.waiting.append(write) }

    /// Makes the next batch persist a commit index of at least `index`, even with nothing else to
    /// write.
    mutating func persistCommit(of index: UInt64) { self.commitMin = index }

    mutating func advance(ticks: UInt64) {
        if self.isBatchOnItsWay { self.pendingTicks += ticks }
    }

    /// Queues a snapshot for saving; the backend must already be committed up to its index.
    mutating func save(_ snapshot: Snapshot) { self.snapshotToSave = snapshot }

    /// Combines all queued writes into one batch, unless a batch is in flight.
    ///
    /// Writes that need no I/O complete immediately, since the state that their messages depend on
    /// is already durable.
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
        // Preallocated or not, a new segment has the spare's file name until the batch completes.
        self.takesSpare = self.wal.segments.last != segment
        return DiskBatch(number: self.batchNumber, steps: steps)
    }

    private mutating func log(_ write: LogWrite, _ steps: inout [DiskStep]) {
        if let state = write.hardState { self.state = state }
        if let snapshot = write.snapshot {
            // Flush earlier writes separately, so that they precede the WAL's snapshot record.
            _ = self.wal.flush(into: &steps)
            self.wal.install(snapshot, state: self.state, into: &steps)
            // The received snapshot supersedes any queued local one.
            self.snapshotToSave = nil
        }
        self.wal.set(self.state)
        self.wal.append(write.entries)
    }

    /// Records that the batch is durable, and returns the local snapshot that it saved, if any.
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

    /// The next housekeeping batch, unless one is in flight.
    ///
    /// - Parameters:
    ///   - installing: The index of a received snapshot that is being installed.
    ///   - pending: The index of a snapshot that Raft has accepted. It may not have appeared in a
    ///     `Ready` yet, if `flush` reached its apply limit.
    /// - Returns: Nil if there is nothing to start.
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
        // Preallocating now would zero the file that the WAL batch in flight is writing.
        if !self.takesSpare { self.housekeeping.prepareSpare(&self.wal) }
        return self.housekeeping.takeBatch()
    }

    mutating func housekeepingDone(_ number: UInt64) { self.housekeeping.done(number, &self.wal) }
}
