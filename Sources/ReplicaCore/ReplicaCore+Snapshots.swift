import Raft

/// Snapshots of this member's own, and those it sends.
extension ReplicaCore {
    /// Makes a snapshot when enough was applied since the last one.
    func saveSnapshotIfDue() {
        guard !self.snapshots.isSaving, self.replayed == nil else { return }
        let count = self.snapshots.isWanted ? 1 : self.options.snapshotCount
        guard self.appliedIndex >= self.snapshots.index + count else { return }
        guard !self.isInstallingSnapshot else { return }
        self.snapshots.isWanted = false
        self.snapshots.isSaving = true
        self.snapshots.index = self.appliedIndex
        self.whenCommitted(.save(self.snapshot))
    }

    private var snapshot: Snapshot {
        Snapshot(
            data: self.snapshots.dump(self.replayed ?? self.cluster),
            metadata: SnapshotMetadata(
                confState: self.raft.configuration.confState,
                index: self.appliedIndex,
                term: self.appliedTerm
            )
        )
    }

    /// Cuts what the snapshot, whose file and mark are durable, stands for.
    func snapshotSaved(_ snapshot: Snapshot) {
        self.snapshots.isSaving = false
        let metadata = snapshot.metadata
        self.log.housekeeping.keep(metadata)
        // What is sent is always made anew, so the log needs to know no more than where it is.
        self.noteInLog(Snapshot(metadata: metadata))
        self.out.events.append(.snapshotSaved(index: metadata.index, term: metadata.term))
    }

    private func noteInLog(_ snapshot: Snapshot) {
        let index = snapshot.metadata.index
        guard index > self.raft.store.snapshot?.metadata.index ?? 0 else { return }
        self.raft.store.noteSnapshot(snapshot)
        // Who joins with the older program must not be sent the entry that set the newer version.
        let kept = self.cluster.downgrade.isEnabled ? 0 : self.options.snapshotCatchUp
        guard index > kept else { return }
        self.raft.store.compact(to: index - kept)
    }

    /// Sends followers that need it the member as it is now, once the database says the same.
    func sendSnapshots() {
        guard !self.snapshots.targets.isEmpty, self.snapshots.installing == nil else { return }
        let snapshot = self.snapshot
        var messages: [Message] = []
        for var message in self.snapshots.targets {
            message.snapshot = snapshot
            messages.append(message)
        }
        self.snapshots.targets.removeAll()
        self.whenCommitted(.send(messages))
    }
}
