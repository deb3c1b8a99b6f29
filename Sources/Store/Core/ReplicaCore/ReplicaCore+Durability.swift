import EtcdAPI
import MVCC
import Raft
import Storage

/// WAL writes, and the installation of received snapshots.
extension ReplicaCore {
    func startBatch() {
        if let batch = self.log.takeBatch() { self.out.disk = batch }
    }

    /// Reports that the WAL batch from `Effects.disk` is durable.
    public func diskDone(_ number: UInt64) {
        guard !self.isStopped else { return }
        self.wantsTurn = true
        if let snapshot = self.log.batchDone(number) { self.snapshotSaved(snapshot) }
    }

    /// Whether `diskDone` would let anything proceed; read it after every flush.
    ///
    /// A leader can do nothing with its own entries until a follower has them too. Meanwhile the server
    /// may put that report off until the next input or tick.
    public var awaitsDisk: Bool {
        guard self.isLeader, !self.isStopped, self.log.onlyAppends else { return true }
        let stable = self.raft.stableIndex
        var needsFollower = false
        for member in self.raft.progress where member.id != self.id {
            if member.match > stable { return true }
            if !member.isLearner { needsFollower = true }
        }
        return !needsFollower
    }

    /// Reports durable writes to Raft in order, stopping at one whose snapshot is not installed
    /// yet.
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

    /// Asks the server to install the received database, once no commit to the old backend is in
    /// flight.
    private func tellInstallation() {
        guard let (snapshot, isTold) = self.snapshots.installing, !isTold, !self.commits.isOnItsWay
        else {
            return
        }
        self.snapshots.installing?.isTold = true
        self.out.install = .receivedDatabase(index: snapshot.metadata.index)
    }

    /// Reports that `Effects.install` is done, and starts rebuilding the keyspace from the new
    /// backend.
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

    /// Switches to the received backend, once its keyspace has been rebuilt.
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
        for place in self.longRequests.hashings.indices {
            self.longRequests.hashings[place].hashing = nil
        }
        // The new backend is durable and supersedes the writes that these actions waited for.
        for action in waiting { self.perform(action) }
        self.noteOwnRole()
        self.out.membershipChanged = true
        self.out.events.append(.snapshotInstalled(index: metadata.index, term: metadata.term))
    }

    // Background file work.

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
