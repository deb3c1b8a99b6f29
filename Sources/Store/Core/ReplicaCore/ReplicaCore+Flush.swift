import Basics
import EtcdAPI
import MVCC
import Raft

extension ReplicaCore {
    /// Processes pending inputs, and returns in `effects` the I/O that the server must perform.
    ///
    /// The work per call is bounded, and `hasMore` is set if some remains. With `holdsWrites`,
    /// proposals stay queued until a later flush, which the caller must schedule. `isRedirectable`
    /// says whether the client of a request token would retry after a redirect.
    public func flush(
        into effects: inout Effects,
        holdsWrites: Bool = false,
        isRedirectable: (UInt64) -> Bool = { _ in true }
    ) {
        self.wantsTurn = false
        if !self.isStopped {
            self.giveUpWaiting()
            self.lookAfterCluster()
            self.lookAfterLeases()
            self.chooseSuccessor()
            self.handleStall()
            self.handleBackendStall()
            self.compactAheadOfSnapshot()
            if !holdsWrites { self.proposeQueue() }
            self.askForReads()
            self.turnRaft()
            self.redirectWaiting(where: isRedirectable)
            self.serveReads()
            self.stepLongRequests()
            self.snapshotStep()
            self.saveSnapshotIfDue()
            self.trackCatchUp()
            self.sendSnapshots()
            self.startBatch()
            self.startHousekeeping()
            self.startCommit()
        }
        swap(&self.out, &effects)
        self.out.removeAll()
        swap(&self.answers, &effects.writer)
        self.answers.removeAll()
    }

    /// Handles Raft's `Ready`s until there are none, or this flush has reached its apply limit.
    private func turnRaft() {
        // Each `Ready` has at most about 1 MiB of committed entries.
        var applications = 4
        while true {
            self.completeWrites()
            if self.raft.hasElectionEvents {
                self.out.events += self.raft.takeElectionEvents().map { .election($0) }
            }
            guard self.raft.hasReady, !self.isStopped else { return }
            guard applications > 0 else {
                self.out.hasMore = true
                return
            }
            let ready = self.raft.ready()
            self.noteTerm()
            if let state = ready.softState { self.noteLeader(state) }
            self.send(ready.messages)
            if let write = ready.write { self.log.add(write) }
            self.startBatch()
            if !ready.committedEntries.isEmpty {
                applications -= 1
                self.apply(ready.committedEntries)
            }
            for id in ready.failedReads { self.failReads(id) }
            for state in ready.readStates { self.confirmReads(state) }
            self.campaignAlone()
        }
    }

    /// Campaigns without waiting for the election timeout if this member is the only voter.
    private func campaignAlone() {
        guard !self.leadership.hasCampaigned, self.raft.leader == 0 else { return }
        guard self.raft.configuration.allVoters == [self.id] else { return }
        guard self.raft.appliedIndex == self.raft.commitIndex else { return }
        self.leadership.hasCampaigned = true
        self.raft.campaign()
    }

    private func send(_ messages: [Message]) {
        for message in messages {
            if message.type == .snap {
                self.snapshots.targets.append(message)
            } else if !self.withholds(message) {
                self.out.messages.append(message)
            }
        }
    }

    private func noteLeader(_ state: SoftState) {
        if state.role != .leader { self.stopLeading() }
        guard state.leader != self.leadership.told else { return }
        self.leadership.told = state.leader
        self.out.leaderChanged = true
        self.out.events.append(.leaderChanged(leader: state.leader, term: self.raft.term))
        guard state.leader != 0 else {
            self.leadership.lostAt = self.now
            return
        }
        self.leadership.since = self.now
        guard self.peers.publishTick != nil else { return }
        // Publish again, because a proposal sent to the previous leader may be lost.
        self.peers.publishTick = self.now
        self.wantsTurn = true
    }

    private func noteTerm() {
        guard self.header.raftTerm != self.raft.term else { return }
        self.header.raftTerm = self.raft.term
        self.keyspace.watchHeader = self.header
    }

    func answer(_ token: UInt64, _ error: EtcdError) {
        self.out.replies.append(Reply(token: token, result: .failed(error)))
    }

    /// Responds with the bytes appended to `answers` since offset `start`.
    func answer(_ token: UInt64, from start: Int) {
        let range = start..<self.answers.bytes.count
        self.out.replies.append(Reply(token: token, result: .message(range)))
    }
}
