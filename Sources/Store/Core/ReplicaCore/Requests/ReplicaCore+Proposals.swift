import Access
import Basics
import EtcdAPI
import Raft

#if PlantedBugs
import PlantedBugs
#endif

extension ReplicaCore {
    func propose(
        _ token: UInt64,
        _ request: InternalRaftRequest.Request,
        by caller: Caller,
        _ kind: PendingKind = .plain
    ) {
        var logged = InternalRaftRequest(id: self.proposals.pending.nextID, request)
        if self.permissions.accounts.isEnabled, !self.sign(&logged, by: caller) {
            #if PlantedBugs
            if PlantedBug.deniedWhileBehind.isAlive {
                return self.serve(self.read(token, .doubted(request), by: caller))
            }
            #endif
            return self.reads.next.append(self.read(token, .doubted(request), by: caller))
        }
        if let refusal = self.refusal(request) { return self.answer(token, refusal) }
        let data = self.proposals.encode(logged)
        guard data.count <= self.options.requestBytesMax else {
            return self.answer(token, .requestTooLarge)
        }
        let isOwn = if case .member = caller { true } else { false }
        self.enqueue(Entry(data: data), token, kind, isOwn: isOwn)
    }

    /// Puts the caller's user name and auth revision in the request header; false if permission is
    /// denied.
    ///
    /// Every member checks again at apply time. Checking here too keeps unauthorized clients from
    /// filling the log, and stops requests that older etcd members would wrongly allow.
    private func sign(_ logged: inout InternalRaftRequest, by caller: Caller) -> Bool {
        guard let request = logged.request, let principal = try? self.principal(caller) else {
            return false
        }
        logged.header?.username = principal.name
        logged.header?.authRevision = principal.revision
        return (try? self.check(request, logged.header)) != nil
    }

    /// The error for a request that the quota, an alarm or overload keeps from being proposed, if
    /// any.
    private func refusal(_ request: InternalRaftRequest.Request) -> EtcdError? {
        if !self.hasRoom(for: request) {
            self.raiseAlarm()
            return .noSpace
        }
        if self.isForbiddenBeforehand(request) { return .noSpace }
        return self.isOverloaded ? .tooManyRequests : nil
    }

    var isOverloaded: Bool {
        let backlog = self.raft.commitIndex > self.appliedIndex + self.options.backlogMax
        return backlog || self.isBacklogFull || self.proposals.bytes > self.options.proposedBytesMax
    }

    /// Queues an internal proposal that needs no response; with `term`, only as the leader of that
    /// term.
    func proposeOwn(_ request: InternalRaftRequest.Request, term: UInt64 = 0) {
        var logged = InternalRaftRequest(id: self.proposals.pending.nextID, request)
        if self.permissions.accounts.isEnabled { _ = self.sign(&logged, by: .member) }
        self.enqueue(Entry(data: self.proposals.encode(logged)), nil, .plain, term: term)
    }

    func enqueue(
        _ entry: Entry,
        _ token: UInt64?,
        _ kind: PendingKind,
        term: UInt64 = 0,
        isOwn: Bool = false
    ) {
        self.proposals.add(entry, token, kind, term: term, isOwn: isOwn, at: self.now)
        self.wantsTurn = true
    }

    /// Passes queued proposals to Raft; those that it cannot accept yet stay queued.
    func proposeQueue() {
        guard self.raft.leader != 0 else { return }
        self.proposals.noteOrphans(in: self.raft.term, at: self.now)
        self.proposeHeld()
        guard !self.proposals.queue.isEmpty else { return }
        defer { self.proposals.queuedBytes = self.proposals.queue.reduce(0) { $0 + $1.bytes } }
        var queue: [Proposal] = []
        swap(&queue, &self.proposals.queue)
        var batch: [Entry] = []
        var (first, bytes) = (0, 0)
        for (place, proposal) in queue.enumerated() {
            let isLast = place == queue.count - 1
            if self.isWanted(proposal) {
                if proposal.entry.type == .normal {
                    batch.append(proposal.entry)
                    bytes += proposal.entry.data.count
                } else if !self.proposeChange(proposal.entry) {
                    self.proposals.queue.append(proposal)
                }
            }
            guard !batch.isEmpty, isLast || bytes >= Self.proposalBytes else { continue }
            guard self.propose(batch) else {
                self.proposals.queue += queue[first...place].filter { $0.entry.type == .normal }
                self.proposals.queue += queue[(place + 1)...]
                return
            }
            batch.removeAll(keepingCapacity: true)
            (first, bytes) = (place + 1, 0)
        }
    }

    func proposeHeld() {
        guard !self.proposals.held.isEmpty, self.raft.leader != 0, self.raft.transferTarget == 0
        else { return }
        for message in self.proposals.held.takeAll() { self.raft.step(message) }
    }

    /// Fails the proposals that were sent to a previous leader and did not survive the leader
    /// change.
    ///
    /// Once an entry of the new term is applied, so are all surviving entries of earlier terms. But
    /// a deposed leader may still forward a proposal to the new one, as etcd does. Committing it
    /// takes about as long as the new term's first entry took. So this waits that long again and
    /// three heartbeat intervals, and then reports an unknown outcome. etcd returns the same error
    /// only after the full request timeout of seven seconds.
    private func giveUpOrphans() {
        guard let orphans = self.proposals.orphans, self.appliedTerm == self.raft.term else {
            return
        }
        let wait = self.now - orphans.since + 3 * UInt64(self.options.heartbeatTicks)
        let deadline = orphans.deadline ?? self.now + wait
        self.proposals.orphans?.deadline = deadline
        guard deadline <= self.now else { return }
        self.proposals.orphans = nil
        while let slot = self.proposals.pending.takeOldest(below: orphans.below) {
            if let token = slot.token { self.answer(token, .timeoutDueToLeaderFail) }
        }
    }

    private func isWanted(_ proposal: Proposal) -> Bool {
        guard proposal.term == 0 else {
            return self.isLeader && self.raft.term == proposal.term
        }
        // Skip a proposal whose request has timed out or been cancelled.
        return proposal.id == 0 || self.proposals.pending.isOpen(proposal.id)
    }

    /// The size at which a batch of proposals is closed and sent as one MsgProp.
    private static var proposalBytes: Int { 1 << 20 }

    private func propose(_ entries: [Entry]) -> Bool {
        do throws(ProposalError) {
            try self.raft.propose(entries)
            return true
        } catch {
            return false
        }
    }

    private func proposeChange(_ entry: Entry) -> Bool {
        guard let change = try? ConfChange(decoding: entry.data) else { return true }
        guard !self.waitsForHandover(before: change) else { return false }
        do throws(ProposalError) {
            try self.raft.proposeConfChange(change)
            return true
        } catch {
            // An earlier change has to be applied first.
            return false
        }
    }

    /// Whether a change removes the leader of two voters, in which case leadership is transferred
    /// first.
    ///
    /// Otherwise the removed leader would be the first to learn of the commit. If it stopped before
    /// telling the other voter, that voter would wait for its vote for ever.
    private func waitsForHandover(before change: ConfChange) -> Bool {
        let voters = self.raft.configuration.allVoters
        guard change.type == .removeNode, change.nodeID == self.raft.leader, voters.count == 2,
            let other = voters.first(where: { $0 != change.nodeID })
        else { return false }
        if self.leadership.handoverTick != self.now {
            self.leadership.handoverTick = self.now
            self.raft.transferLeadership(to: other)
        }
        return true
    }

    /// Fails the requests whose deadlines have passed.
    func giveUpWaiting() {
        self.giveUpOrphans()
        guard self.checksDeadlines else { return }
        self.checksDeadlines = false
        self.proposals.held.dropExpired(at: self.now)
        let ticks = self.options.requestTicks
        if self.now >= ticks {
            self.giveUpProposals(before: self.now - ticks) { self.timeout(since: $0.start) }
        }
        for read in self.reads.takeExpired(self.now) {
            guard let token = read.token else {
                self.leadership.isConfirming = false
                continue
            }
            self.answer(token, self.timeout(of: read))
        }
        self.giveUpTransfer()
    }

    /// Fails the proposals made at or before `tick`, with `notProposed` where a retry is safe.
    func giveUpProposals(before tick: UInt64, otherwise error: (PendingTable.Slot) -> EtcdError) {
        for (slot, isWithdrawn) in self.proposals.takeOldest(before: tick) {
            guard let token = slot.token else { continue }
            let mayBeResent = isWithdrawn && slot.kind.reportsWithdrawal
            self.answer(token, mayBeResent ? .notProposed : error(slot))
        }
    }

    private func timeout(of read: PendingRead) -> EtcdError {
        if read.needsLeader { return .noLeader }
        return read.isProposalInEtcd && self.raft.leader == 0 ? .notProposed : .timeout
    }

    /// The timeout error for a proposal made at tick `start`, chosen as in etcd's
    /// `parseProposeCtxErr`.
    private func timeout(since start: UInt64) -> EtcdError {
        let twoElections = UInt64(2 * self.options.electionTicks)
        if let elected = self.leadership.since, start < elected, start + twoElections > elected {
            return .timeoutDueToLeaderFail
        }
        switch self.raft.leader {
        case 0: return .timeout
        case self.id: return self.hearsQuorum(since: start) ? .timeout : .timeoutDueToConnectionLost
        default:
            return self.peers.isRead(self.raft.leader, since: start)
                ? .timeout : .timeoutDueToConnectionLost
        }
    }

    /// Whether a majority of the voters, counting this member, has been connected since tick
    /// `start`.
    func hearsQuorum(since start: UInt64) -> Bool {
        let voters = self.raft.configuration.allVoters
        let heard = voters.count { $0 == self.id || self.peers.isRead($0, since: start) }
        return heard > voters.count / 2
    }
}
