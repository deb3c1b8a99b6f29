import MVCC
public import Raft
import V2

/// What the shell feeds; see also `request`.
///
/// Nothing is done before the next `flush`.
extension ReplicaCore {
    /// Lets time pass; a long pause may arrive as many ticks at once.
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

    /// Hears that the next ticks come late because entries took long to apply, so no message could be read.
    public func excuseDelay() { self.raft.excuseDelay() }

    /// How many ticks the shell may let pass before it has to count them; at least 1.
    ///
    /// Until then time alone changes nothing: no heartbeat, no election, no deadline. Whoever waits
    /// for something is looked after once a heartbeat. It is to be asked after every flush, for what
    /// came in may have made it less.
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
        let resumes = self.chores.compactionResumes
        return resumes > self.now ? min(due, resumes - self.now) : due
    }

    /// Takes in a message from another member; a snapshot only when its database is durable under
    /// its name.
    public func receive(_ message: Message) {
        guard !self.isStopped else { return }
        self.wantsTurn = true
        if message.type == .snap, let index = message.snapshot?.metadata.index {
            // The sender will find that it is still needed.
            guard self.log.housekeeping.receive(database: index) else { return }
        }
        let isProposal = message.type == .prop
        // Raft takes them for lost, so this member falls behind.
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
        // Nothing leaves any more: no vote, no acknowledgement, no read.
        if let divergence = self.raft.divergence { self.stop(.diverged(divergence)) }
    }

    /// Hears that this member reads from another one.
    public func peerConnected(_ id: UInt64) {
        self.peers.connect(id, at: self.now)
    }

    /// Hears that this member no longer reads from another one.
    public func peerDisconnected(_ id: UInt64) {
        self.peers.disconnect(id)
        self.noteSilence(of: id)
    }

    /// Hears that a message could not be delivered, or that a connection broke.
    public func peerUnreachable(_ id: UInt64) {
        guard !self.isStopped else { return }
        self.wantsTurn = true
        self.noteSilence(of: id)
        self.raft.reportUnreachable(id)
    }

    /// Hears that a peer refuses this member, because it was removed from the cluster.
    ///
    /// It stops when a majority of the other voters has said so. Until then it may be needed: those that
    /// have not heard of the removal ask for its vote, or for its word of what is committed, and could
    /// never elect anybody without. Where voters are gone for good, any member's word is enough after ten elections' time.
    ///
    /// Meanwhile it acknowledges nothing: the peer may have gone on alone by force, and those it left behind
    /// are a majority of the cluster that they remember.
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

    /// Hears which version a member runs; nil when it did not say.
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

    /// Stands for election unless something speaks against it; with pre-votes this harms nobody.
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

    public func blockStream(_ stream: UInt64, _ isBlocked: Bool) {
        self.wantsTurn = true
        self.keyspace.blockStream(stream, isBlocked)
    }
}
