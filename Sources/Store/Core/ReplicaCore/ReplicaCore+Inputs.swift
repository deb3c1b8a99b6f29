import MVCC
public import Raft
import V2

/// Inputs from the server; see also `request`.
///
/// Their effects are returned by the next `flush`.
extension ReplicaCore {
    /// Advances the logical clock; a long pause may arrive as many ticks at once.
    public func tick(_ count: UInt64 = 1) {
        guard !self.isStopped, count > 0 else { return }
        self.wantsTurn = true
        self.now += count
        if count > 2 * self.options.heartbeatTicks, self.isLeader, self.members.count > 1 {
            self.counts.lateHeartbeats += 1
        }
        self.raft.catchUp(ticks: Int(clamping: count))
        self.countRunningTime(count)
        self.keyspace.advanceWatches(ticks: count)
        self.leadership.checksLeases = true
        self.checksDeadlines = true
    }

    /// Reports that a slow apply delayed the next ticks and kept messages unread; see
    /// `RawNode.excuseDelay`.
    public func excuseDelay() { self.raft.excuseDelay() }

    /// How many ticks the server may sleep before it must call `tick`; at least 1.
    ///
    /// No heartbeat or election is due before then. While anything is pending, deadlines are
    /// checked once per heartbeat interval. Read it after every flush, because new input can lower
    /// it.
    public var ticksUntilDue: UInt64 {
        let isWaitedFor =
            self.commits.isDirty || !self.proposals.queue.isEmpty
            || self.proposals.pending.openCount > 0
            || self.reads.isWaiting
            || self.leadership.transfer != nil || self.keyspace.lessor.count > 0
            || self.peers.publishTick != nil || self.raft.leader == 0
            || self.v2.store.nextExpiry != nil
        let longest = isWaitedFor ? self.options.heartbeatTicks : self.options.ticksPerSecond
        let due = UInt64(max(1, min(longest, self.raft.ticksUntilDue)))
        let resumes = self.longRequests.compactionResumes
        return resumes > self.now ? min(due, resumes - self.now) : due
    }

    /// Processes a Raft message from a peer.
    ///
    /// Pass a MsgSnap only after its database is durable under its final file name.
    public func receive(_ message: Message) {
        guard !self.isStopped else { return }
        self.wantsTurn = true
        if message.type == .snap, let index = message.snapshot?.metadata.index {
            // If the file is being deleted, drop the message; the leader will send another
            // snapshot.
            guard self.log.housekeeping.receive(database: index) else { return }
        }
        let isProposal = message.type == .prop
        // Drop entries while the backlog is full. Raft treats them as lost, and this member falls
        // behind.
        if self.isBacklogFull, isProposal || message.type == .app,
            message.entries.contains(where: { !$0.data.isEmpty })
        {
            return
        }
        if isProposal, message.entries.contains(where: self.isUnreadableChange) { return }
        if isProposal, self.raft.leader == 0 || self.isLeader {
            if self.proposals.held.isFull { self.proposeHeld() }
            return self.proposals.held.add(message, until: self.now + self.options.requestTicks)
        }
        self.noteAnswer(message)
        self.raft.step(message)
        // Stop at once, so that a diverged member sends no vote, acknowledgement or read result.
        if let divergence = self.raft.divergence { self.stop(.diverged(divergence)) }
    }

    /// Reports that an inbound stream from a peer has opened.
    public func peerConnected(_ id: UInt64) {
        self.peers.connect(id, at: self.now)
    }

    /// Reports that no inbound stream from a peer is open any more.
    public func peerDisconnected(_ id: UInt64) {
        self.peers.disconnect(id)
        self.noteSilence(of: id)
    }

    /// Reports a failed send or a broken connection to a peer.
    public func peerUnreachable(_ id: UInt64) {
        guard !self.isStopped else { return }
        self.wantsTurn = true
        self.noteSilence(of: id)
        self.raft.reportUnreachable(id)
    }

    /// Reports that a peer rejected this member as removed from the cluster.
    ///
    /// The member stops once a majority of the other voters has done so. Until then, voters that
    /// have not applied the removal may need its vote or its commit index to elect a leader. In
    /// case voters are permanently down, a single peer's rejections suffice after ten election
    /// timeouts.
    ///
    /// Meanwhile it refuses writes and linearizable reads: the peer may have run
    /// `--force-new-cluster`, and the other members may still form a quorum of the old
    /// configuration.
    public func peerRefused(_ id: UInt64) {
        guard !self.isStopped else { return }
        let others = self.raft.configuration.allVoters.filter { $0 != self.id }
        let patience = UInt64(10 * self.options.electionTicks)
        guard self.peers.refused(by: id, of: others, at: self.now, patience: patience) else {
            return
        }
        self.out.stop = .removed
        self.wantsTurn = true
    }

    /// Reports a peer's server version; nil if it is unknown.
    public func peerVersion(_ id: UInt64, _ version: String?) {
        let version = version.flatMap { ClusterVersion($0) }
        self.peers[versionOf: id] = version
        if version != nil { self.wantsTurn = true }
    }

    public func snapshotSent(to id: UInt64, succeeded: Bool) {
        guard !self.isStopped else { return }
        self.wantsTurn = true
        self.raft.reportSnapshot(to: id, succeeded: succeeded)
    }

    public func storeSize(_ bytes: Int, inUse: Int) {
        self.commits.size = (bytes, inUse)
    }

    /// Campaigns if this member is eligible; with PreVote, that cannot disrupt a healthy leader.
    public func campaign() {
        guard !self.isStopped else { return }
        self.wantsTurn = true
        self.raft.campaign()
    }

    // Watches.

    public func cancelWatch(_ stream: UInt64, _ id: Int64) {
        self.wantsTurn = true
        self.keyspace.cancelWatch(stream, id)
    }

    public func requestProgress(_ stream: UInt64) {
        self.wantsTurn = true
        self.keyspace.requestProgress(stream)
    }

    /// Closes all watchers of a stream that is gone.
    public func closeStream(_ stream: UInt64) {
        self.keyspace.closeStream(stream)
        self.permissions.watching[stream] = nil
    }

    public func blockStream(_ stream: UInt64, _ isBlocked: Bool, delaysCompaction: Bool = false) {
        self.wantsTurn = true
        self.keyspace.blockStream(stream, isBlocked, delaysCompaction: delaysCompaction)
    }
}
