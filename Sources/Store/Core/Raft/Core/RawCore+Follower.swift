#if PlantedBugs
import Basics

#if PlantedBugs
import PlantedBugs
#endif
#endif

/// What a leader's messages do to a follower's log (paper §5.3).
extension RawCore {
    mutating func followLeader(_ message: Message) {
        self.electionElapsed = 0
        // The fixed wait of `awaitNextCampaign` would make members campaign at the same time.
        if self.electionTimeout >= 2 * self.options.electionTicks { self.drawElectionTimeout() }
        self.suspectsLeader = false
        self.setLeader(message.from)
        switch message.type {
        case .app: self.takeEntries(message)
        case .heartbeat: self.takeHeartbeat(message)
        default: self.takeSnapshot(message)
        }
    }

    private mutating func takeEntries(_ message: Message) {
        if let index = self.log.contradiction(message) {
            self.divergence = .contradictsCommitted(index)
            return
        }
        guard message.index >= self.log.committed else {
            // Beyond what it brought, the leader's log is not known to have what is committed here.
            let end = message.index + UInt64(message.entries.count)
            if end >= self.log.committed { self.align() }
            // An entry that was just compared counts even above the leader's commit index. This member can
            // know of a commit that the leader has lost, and the leader would resend for ever.
            let held = min(end, self.log.committed)
            if held > message.index, held >= self.log.firstIndex {
                return self.acknowledge(message, index: held)
            }
            // What was compacted here may not be the leader's, if this log or the others' were put back to
            // an older copy: it must not commit more because this member is thought to have it.
            return self.acknowledge(message, index: min(held, message.commit))
        }
        let known = self.log.committed
        if self.log.holdsPrevious(of: message),
            let last = self.log.append(
                after: message.index,
                term: message.logTerm,
                message.entries,
                leaderCommit: message.commit
            )
        {
            self.align()
            // Nobody waits for the answer to mere news of the commit index: the entries have theirs, and
            // if that was lost, the next heartbeat brings an append without news.
            if message.entries.isEmpty, self.log.committed > known { return }
            return self.acknowledge(message, index: last)
        }
        // Entries of newer terms than the leader's at that place cannot be the leader's, so the logs
        // meet before them, if not earlier.
        let hint = self.log.lastEntry(
            upTo: min(message.index, self.log.lastIndex),
            termAtMost: message.logTerm
        )
        self.send(
            Message(
                type: .appResp,
                to: message.from,
                logTerm: hint.term,
                index: message.index,
                reject: true,
                rejectHint: hint.index
            )
        )
    }

    private mutating func acknowledge(_ message: Message, index: UInt64) {
        self.send(Message(type: .appResp, to: message.from, index: index))
    }

    private mutating func takeHeartbeat(_ message: Message) {
        #if PlantedBugs
        var message = message
        if PlantedBug.heartbeatCommitsUnmatched.isAlive {
            message.commit = min(message.commit, self.log.lastIndex)
            message.logTerm = 0
        }
        #endif
        // The leader names no entry here that this member has not acknowledged to it.
        guard self.log.keeps(message.commit, term: message.logTerm) else {
            self.divergence = .lacksAcknowledged(message.commit)
            return
        }
        if message.commit >= self.log.committed { self.align() }
        self.log.commit(to: message.commit)
        self.send(Message(type: .heartbeatResp, to: message.from, context: message.context))
    }

    /// Notes that the leader has all that is committed here, and lets the reads go on that waited for
    /// that.
    private mutating func align() {
        guard !self.isAligned else { return }
        self.isAligned = true
        self.reads.releaseAnswers()
    }

    private mutating func takeSnapshot(_ message: Message) {
        if let metadata = message.snapshot?.metadata,
            self.log.contradicts(metadata.index, term: metadata.term)
        {
            self.divergence = .contradictsCommitted(metadata.index)
            return
        }
        let restored = message.snapshot.map { self.restore($0) } ?? false
        if restored { self.align() }
        // As of an old snapshot the leader is known to have no more than that holds.
        let held = message.snapshot?.metadata.index ?? 0
        let index = restored ? self.log.lastIndex : min(held, self.log.committed)
        self.acknowledge(message, index: index)
    }

    /// Replaces the log by a snapshot; false if the log is as good or the snapshot not for us.
    private mutating func restore(_ snapshot: Snapshot) -> Bool {
        let metadata = snapshot.metadata
        guard metadata.index > self.log.committed else { return false }
        let state = metadata.confState
        // A member that the snapshot does not know must not think itself part of that cluster.
        guard Configuration(state).members.contains(self.id) else { return false }
        if self.log.matches(metadata.index, term: metadata.term) {
            // The log has it all; only the news that it is committed is new.
            self.log.commit(to: metadata.index)
            return false
        }
        self.log.restore(snapshot)
        #if PlantedBugs
        if PlantedBug.snapshotWithoutMembership.isAlive { return true }
        #endif
        self.membership.restore(state, next: self.log.lastIndex + 1)
        return true
    }
}
