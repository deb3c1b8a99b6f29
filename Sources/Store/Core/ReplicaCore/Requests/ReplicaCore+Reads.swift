import EtcdAPI
import MVCC
import Raft

#if PlantedBugs
import PlantedBugs
#endif

extension ReplicaCore {
    /// Sends a ReadIndex request if reads wait for one, or if the latest is half a second old and
    /// may be lost.
    func askForReads() {
        self.askLeaderNow()
        for id in self.reads.round.dropUnneeded() { self.raft.cancelRead(id) }
        guard let latest = self.reads.round.attempts.last else {
            if !self.reads.next.isEmpty { self.startAttempt() }
            return
        }
        #if PlantedBugs
        if PlantedBug.readJoinsRunningRound.isAlive {
            self.reads.round.joinLatest(self.reads.takeNext(), at: latest.tick)
        }
        #endif
        guard self.now - latest.tick >= UInt64(max(1, self.options.ticksPerSecond / 2)) else {
            return
        }
        #if PlantedBugs
        if PlantedBug.readIDReused.isAlive {
            self.reads.round.joinLatest(self.reads.takeNext(), at: self.now)
            return self.raft.repeatRead(latest.id)
        }
        #endif
        self.startAttempt()
    }

    private func startAttempt() {
        guard let id = self.raft.requestRead() else { return }
        let isRetry = self.reads.round.isRunning
        if isRetry { self.counts.slowReadRounds += 1 }
        #if PlantedBugs
        if PlantedBug.lateReadAnswerDropped.isAlive, let old = self.reads.round.attempts.last {
            self.raft.cancelRead(old.id)
        }
        #endif
        self.reads.round.add(
            ReadRound.Attempt(
                id: id,
                tick: self.now,
                leaseTick: self.keyspace.lessor.tick,
                isRetry: isRetry,
                reads: self.reads.takeNext()
            )
        )
    }

    func confirmReads(_ state: ReadState) {
        let covered = self.reads.round.take(through: state.id)
        guard let answered = covered.last else { return }
        if self.isLeader, self.leadership.term == self.raft.term {
            self.keyspace.lessor.confirmLeadership(began: answered.leaseTick)
            self.leadership.checksLeases = true
        }
        self.leadership.transfer?.roundTripTicks = self.now - answered.tick
        for attempt in covered.dropLast() { self.raft.cancelRead(attempt.id) }
        for attempt in covered where !attempt.reads.isEmpty {
            self.reads.confirmed.append((state.index, attempt.reads))
        }
        // Start the next round now for reads that arrived meanwhile, instead of in the next flush.
        self.askForReads()
    }

    /// Handles a ReadIndex request that a leader change aborted.
    ///
    /// As in etcd, the reads that began the round fail, and those that arrived later wait for the
    /// next leader. Lease requests always do.
    func failReads(_ id: UInt64) {
        guard let attempt = self.reads.round.take(id) else { return }
        if !self.reads.round.isRunning { self.counts.failedReadRounds += 1 }
        for read in attempt.reads {
            switch (read.token, read.kind) {
            case (nil, _): self.leadership.isConfirming = false
            case (let token?, .keepAlive), (let token?, .timeToLive):
                self.askLeader(token, read.kind, read)
            case (_?, _) where attempt.isRetry: self.reads.next.append(read)
            case (let token?, _): self.answer(token, .leaderChanged)
            }
        }
    }

    /// Routes a leader-only request: into a ReadIndex round on the leader, otherwise to the server
    /// for forwarding.
    func askLeader(_ token: UInt64, _ kind: PendingRead.Kind, _ read: PendingRead? = nil) {
        #if PlantedBugs
        if PlantedBug.keepAliveByDeposed.isAlive, case .keepAlive(let lease) = kind,
            self.isLeader, self.leadership.term == self.raft.term
        {
            return self.renew(token, lease)
        }
        #endif
        self.reads.leaderless.append(read ?? self.read(token, kind))
        self.wantsTurn = true
        self.askLeaderNow()
    }

    private func askLeaderNow() {
        guard !self.reads.leaderless.isEmpty, self.raft.leader != 0 else { return }
        if self.isLeader {
            self.reads.next += self.reads.leaderless
        } else {
            for read in self.reads.leaderless {
                guard let token = read.token else { continue }
                self.out.replies.append(
                    Reply(token: token, result: .forward(self.raft.leader))
                )
            }
        }
        self.reads.leaderless.removeAll()
    }
}
