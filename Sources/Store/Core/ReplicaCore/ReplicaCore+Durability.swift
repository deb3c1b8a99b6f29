import EtcdAPI
import MVCC
import Raft
import Storage

/// The log's batches, and received databases that take its place.
extension ReplicaCore {
    func startBatch() {
        if let batch = self.log.takeBatch() { self.out.disk = batch }
    }

    /// Hears that a batch of the log is durable.
    public func diskDone(_ number: UInt64) {
        guard !self.isStopped else { return }
        self.wantsTurn = true
        if let snapshot = self.log.batchDone(number) { self.snapshotSaved(snapshot) }
    }

    /// Reports durable writes, in order, up to one whose snapshot has yet to be installed.
    func completeWrites() {
        guard !self.log.durable.isEmpty else { return }
        var done = 0
        for write in self.log.durable {
            if let snapshot = write.snapshot {
                if self.snapshots.installing == nil {
                    self.snapshots.installing = (snapshot, false)
                }
                break
            }
            self.complete(write)
            done += 1
        }
        self.log.durable.removeFirst(done)
        self.tellInstallation()
    }

    func complete(_ write: LogWrite) {
        self.raft.writeCompleted(write)
        self.out.messages.append(contentsOf: write.messages)
    }

    /// Has the shell swap a received database in, once no commit to the old one is on its way.
    private func tellInstallation() {
        guard let (snapshot, isTold) = self.snapshots.installing, !isTold, !self.commits.isOnItsWay
        else {
            return
        }
        self.snapshots.installing?.isTold = true
        self.out.install = .receivedDatabase(index: snapshot.metadata.index)
    }

    /// Hears that a received database is this member's own; `store` has its rows.
    public func databaseInstalled(_ store: Store) {
        guard !self.isStopped else { return }
        guard let (snapshot, isTold) = self.snapshots.installing, isTold, !self.log.durable.isEmpty
        else {
            preconditionFailure("a database was installed without a request")
        }
        self.wantsTurn = true
        let index = MemberRows.consistentIndex(store)
        guard index >= snapshot.metadata.index else {
            return self.stop(
                .databaseMismatch(
                    "the database received with snapshot \(snapshot.metadata.index) has "
                        + "only applied entry \(index)"
                )
            )
        }
        self.snapshots.isRestored = false
        do throws(RowFault) {
            self.snapshots.restoring = try self.keyspace.image(of: store)
        } catch {
            self.stop(.databaseMismatch("the received database is damaged: \(error)"))
        }
    }

    /// Makes the received database, whose keyspace is complete, this member's own.
    func takeOver(_ image: consuming KeyspaceImage<Store>, _ metadata: SnapshotMetadata) {
        self.snapshots.installing = nil
        self.log.housekeeping.installed(database: metadata.index)
        self.keyspace.install(image)
        let store = self.keyspace.store
        let waiting = self.commits.replace(
            index: MemberRows.consistentIndex(store),
            term: MemberRows.term(store, beside: metadata)
        )
        self.appliedIndex = metadata.index
        self.appliedTerm = metadata.term
        self.snapshots.index = metadata.index
        self.snapshots.isSaving = false
        self.snapshots.making = nil
        self.log.housekeeping.keep(metadata)
        for place in self.chores.hashings.indices { self.chores.hashings[place].hashing = nil }
        // What is in the new rows is durable, and nothing else counts.
        for action in waiting { self.perform(action) }
        self.noteOwnRole()
        self.out.membershipChanged = true
        self.out.events.append(.snapshotInstalled(index: metadata.index, term: metadata.term))
    }

    // Beside the log.

    public func housekeepingDone(_ number: UInt64) {
        guard !self.isStopped else { return }
        self.log.housekeepingDone(number)
        self.wantsTurn = true
    }

    func startHousekeeping() {
        self.out.housekeeping = self.log.takeHousekeeping(
            installing: self.snapshots.installing?.snapshot.metadata.index,
            pending: self.raft.pendingSnapshotIndex
        )
    }
}
