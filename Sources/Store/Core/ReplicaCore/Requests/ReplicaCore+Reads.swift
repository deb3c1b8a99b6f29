import Access
import Basics
import EtcdAPI
import MVCC
import Raft

#if PlantedBugs
import PlantedBugs
#endif

extension ReplicaCore {
    func askForReads() {
        self.askLeaderNow()
        #if PlantedBugs
        if PlantedBug.readJoinsRunningRound.isAlive, self.reads.askedID != nil {
            self.reads.asked += self.reads.next
            self.reads.next.removeAll()
        }
        #endif
        if self.reads.askedID != nil { self.askAgainIfDue() }
        guard self.reads.wantsRound, let id = self.raft.requestRead() else { return }
        self.reads.join()
        self.noteRound(id)
    }

    private func noteRound(_ id: UInt64) {
        self.reads.askedID = id
        self.reads.askedTick = self.now
        self.reads.askedLeaseTick = self.keyspace.lessor.tick
    }

    /// Retries a ReadIndex request after half a second, in case it or its response was lost.
    private func askAgainIfDue() {
        let ticks = UInt64(max(1, self.options.ticksPerSecond / 2))
        guard let old = self.reads.askedID, self.now - self.reads.askedTick >= ticks else { return }
        #if PlantedBugs
        if PlantedBug.readIDReused.isAlive {
            self.reads.asked += self.reads.next
            self.reads.next.removeAll()
            self.raft.repeatRead(old)
            return self.noteRound(old)
        }
        #endif
        guard let id = self.raft.requestRead() else { return }
        self.counts.slowReadRounds += 1
        self.raft.cancelRead(old)
        self.noteRound(id)
    }

    func confirmReads(_ state: ReadState) {
        guard state.id == self.reads.askedID else { return }
        self.reads.askedID = nil
        if self.isLeader, self.leadership.term == self.raft.term {
            self.keyspace.lessor.confirmLeadership(began: self.reads.askedLeaseTick)
            self.leadership.checksLeases = true
        }
        let confirmed = self.reads.takeAsked()
        self.reads.confirmed.append((state.index, confirmed))
        // Start the next round now for reads that arrived meanwhile, instead of in the next flush.
        self.askForReads()
    }

    /// Handles a ReadIndex round that a leader change aborted: lease requests are retried, other
    /// reads fail.
    func failReads(_ id: UInt64) {
        guard id == self.reads.askedID else { return }
        self.reads.askedID = nil
        self.counts.failedReadRounds += 1
        for read in self.reads.takeAsked() {
            switch (read.token, read.kind) {
            case (nil, _): self.leadership.isConfirming = false
            case (let token?, .keepAlive), (let token?, .timeToLive):
                self.askLeader(token, read.kind, read)
            case (let token?, _): self.answer(token, .leaderChanged)
            }
        }
    }

    /// Serves the confirmed reads whose read index has been applied.
    func serveReads() {
        self.servePostponed()
        guard let first = self.reads.confirmed.first, first.index <= self.appliedIndex else {
            return
        }
        var done = 0
        for (index, reads) in self.reads.confirmed {
            guard index <= self.appliedIndex else { break }
            done += 1
            for read in reads { self.serveOrPostpone(read) }
        }
        if done > 0 { self.reads.confirmed.removeFirst(done) }
    }

    /// Serves a read, but postpones a range or transaction if the response budget is spent or
    /// others are queued.
    func serveOrPostpone(_ read: PendingRead) {
        guard read.mayBeLong, self.hasAnsweredEnough || !self.reads.postponed.isEmpty else {
            return self.serve(read)
        }
        self.reads.postponed.append(read)
        self.out.hasMore = true
    }

    /// Serves postponed reads, oldest first, within this flush's response budget.
    private func servePostponed() {
        guard !self.reads.postponed.isEmpty else { return }
        var done = 0
        while done < self.reads.postponed.count, !self.hasAnsweredEnough {
            self.serve(self.reads.postponed[done])
            done += 1
        }
        self.reads.postponed.removeFirst(done)
        self.out.hasMore = self.out.hasMore || !self.reads.postponed.isEmpty
    }

    /// Whether this flush has spent its response budget, beyond which reads would delay watchers
    /// and peers.
    private var hasAnsweredEnough: Bool {
        self.answers.bytes.count + self.out.readWork.bytes >= 2 * self.options.sliceBytes
            || self.out.readWork.keys >= 16 * self.options.sliceRows
    }

    /// Serves a read from the applied state.
    func serve(_ read: PendingRead) {
        guard let token = read.token else {
            self.leadership.isConfirming = false
            return
        }
        let start = self.answers.bytes.count
        let before = self.keyspace.counts
        defer {
            self.out.readWork.keys += self.keyspace.counts.scannedKeys &- before.scannedKeys
            self.out.readWork.bytes += self.keyspace.counts.comparedBytes &- before.comparedBytes
        }
        do throws(EtcdError) {
            switch read.kind {
            case .range(let range):
                try self.rights(of: read.caller)?.read(range.key, range.rangeEnd)
                if self.cluster.hasAlarm(.corrupt) { throw .corrupt }
                let long = try self.deferringRows(of: token) { writer throws(EtcdError) in
                    try self.keyspace.range(
                        range,
                        header: self.header,
                        limit: self.slice,
                        into: &writer
                    )
                }
                if let long { return self.begin(token, .range(long), read) }
            case .txn(let txn):
                try self.check(.txn(txn), by: read.caller)
                if self.cluster.hasAlarm(.corrupt) { throw .corrupt }
                let long = try self.keyspace.txn(
                    reading: txn,
                    header: self.header,
                    limit: self.slice,
                    into: &self.answers
                )
                if let long { return self.begin(token, long, read) }
            case .memberList:
                let members = self.cluster.members.map(\.message)
                MemberListResponse(header: self.header, members: members)
                    .write(to: &self.answers)
            case .barrier: break
            case .downgrade(let wish): return try self.serve(token, wish)
            case .accounts(let request):
                return try self.serve(token, accounts: request, by: read.caller)
            case .doubted(let request):
                try self.check(request, by: read.caller)
                // The quota may have room by now.
                try self.validate(request)
                return self.propose(token, request, by: read.caller)
            case .keepAlive(let lease): return self.renew(token, lease)
            case .timeToLive(let request): return self.describe(token, request)
            case .leadership: return
            }
            self.answer(token, from: start)
        } catch {
            self.answer(token, error)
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
