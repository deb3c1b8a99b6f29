public import Access
import Basics
import EtcdAPI
import MVCC
import Raft

#if PlantedBugs
import PlantedBugs
#endif

extension ReplicaCore {
    /// Accepts a request; a later flush returns a reply with the same token.
    ///
    /// - Parameters:
    ///   - token: Must be unique among the requests that await a reply.
    ///   - request: The decoded request.
    ///   - caller: The client's credentials.
    public func request(_ token: UInt64, _ request: ReplicaRequest, by caller: Caller = .nobody) {
        self.wantsTurn = true
        if self.isStopped { return self.answer(token, .stopped) }
        if self.peers.isRefused(at: self.now), !request.isForLearners {
            return self.answer(token, .stopped)
        }
        if self.isLearner, !request.isForLearners {
            return self.answer(token, .notSupportedForLearner)
        }
        do throws(EtcdError) {
            if self.permissions.accounts.isEnabled || request.isV2 {
                try self.admit(request, by: caller)
            }
            try self.take(token, request, caller)
        } catch {
            self.answer(token, error)
        }
    }

    private func take(
        _ token: UInt64,
        _ request: ReplicaRequest,
        _ caller: Caller
    ) throws(EtcdError) {
        switch request {
        case .range(let range): try self.take(token, range, caller)
        case .txn(let txn): try self.take(token, txn, caller)
        case .put(let put):
            try self.validate(.put(put))
            self.propose(token, .put(put), by: caller)
        case .deleteRange(let deletion):
            try RequestChecks.check(deletion)
            self.propose(token, .deleteRange(deletion), by: caller)
        case .downgrade(let downgrade):
            let wish = try DowngradeWish(downgrade)
            self.reads.next.append(self.read(token, .downgrade(wish)))
        case .accounts(let request):
            self.reads.next.append(self.read(token, .accounts(request), by: caller))
        case .login(let login): self.propose(token, .authenticate(login), by: .nobody)
        case .v2(let command): try self.propose(token, command)
        case .v2Membership(let change): self.takeMember(token, change)
        case .compact(let compaction): self.propose(token, .compaction(compaction), by: caller)
        case .leaseGrant, .leaseRevoke, .leaseKeepAlive, .leaseTimeToLive, .leaseLeases:
            self.takeLease(token, request, caller)
        case .memberAdd, .memberRemove, .memberUpdate, .memberPromote, .memberList:
            self.takeMember(token, request)
        default: self.takeMaintenance(token, request, caller)
        }
    }

    private func take(_ token: UInt64, _ request: RangeRequest, _ caller: Caller) throws(EtcdError)
    {
        do throws(EtcdError) {
            try RequestChecks.check(request)
        } catch {
            // Before 3.6, etcd ignored an invalid sort option.
            guard error == .invalidSortOption, !self.options.answersAs36 else { throw error }
        }
        #if PlantedBugs
        var caller = caller
        if PlantedBug.readRightsAskedEarly.isAlive, self.permissions.accounts.isEnabled {
            try self.check(.range(request), by: caller)
            caller = .member
        }
        #endif
        let read = self.read(token, .range(request), by: caller)
        if request.serializable {
            self.serveOrPostpone(read)
        } else {
            self.reads.next.append(read)
        }
    }

    private func take(_ token: UInt64, _ request: TxnRequest, _ caller: Caller) throws(EtcdError) {
        try self.validate(.txn(request))
        guard request.onlyReads else { return self.propose(token, .txn(request), by: caller) }
        let read = self.read(token, .txn(request), by: caller)
        if request.isSerializable {
            self.serveOrPostpone(read)
        } else {
            self.reads.next.append(read)
        }
    }

    /// Rejects a malformed put or transaction, unless the quota will: as in etcd, that error comes first.
    func validate(_ request: InternalRaftRequest.Request) throws(EtcdError) {
        guard self.hasRoom(for: request) else { return }
        switch request {
        case .put(let put): try RequestChecks.check(put)
        case .txn(let txn): try RequestChecks.check(txn, operationsMax: self.options.operationsMax)
        default: break
        }
    }

    private func takeLease(_ token: UInt64, _ request: ReplicaRequest, _ caller: Caller) {
        switch request {
        case .leaseGrant(var grant):
            // Derive a positive lease ID from the request ID, which is unlikely to repeat.
            if grant.id == 0 { grant.id = Int64(self.proposals.pending.nextID & (1 << 63 - 1)) }
            self.propose(token, .leaseGrant(grant), by: caller)
        case .leaseRevoke(let revocation): self.propose(token, .leaseRevoke(revocation), by: caller)
        case .leaseKeepAlive(let renewal): self.askLeader(token, .keepAlive(renewal.id))
        case .leaseTimeToLive(let request): self.askLeader(token, .timeToLive(request))
        default:
            let leases = self.keyspace.lessor.list().map { LeaseStatus(id: $0.id) }
            self.answer(token, LeaseLeasesResponse(header: self.fullHeader, leases: leases))
        }
    }

    private func takeMember(_ token: UInt64, _ request: ReplicaRequest) {
        switch request {
        case .memberAdd(let addition, let id): self.proposeAddition(token, addition, id)
        case .memberRemove(let removal): self.proposeRemoval(token, removal)
        case .memberUpdate(let update): self.proposeUpdate(token, update)
        case .memberPromote(let promotion): self.proposePromotion(token, promotion)
        case .memberList(let list) where list.linearizable:
            self.reads.next.append(self.read(token, .memberList))
        default: self.serve(self.read(token, .memberList))
        }
    }

    private func takeMaintenance(_ token: UInt64, _ request: ReplicaRequest, _ caller: Caller) {
        switch request {
        case .alarm(let alarm): self.propose(token, .alarm(alarm), by: caller)
        case .status: self.answer(token, self.status)
        case .hash: self.answer(token, HashResponse(header: self.fullHeader, hash: self.hash()))
        case .hashKV(let request):
            self.longRequests.hashings.append(Hashing(token: token, revision: request.revision))
        case .moveLeader(let request): self.moveLeader(token, to: request.targetID)
        case .handOver: self.handOver(token)
        case .readBarrier: self.reads.next.append(self.read(token, .barrier))
        case .commitBarrier: self.whenCommitted(.answer(token))
        default: preconditionFailure("a request that has no place")
        }
    }

    func read(_ token: UInt64, _ kind: PendingRead.Kind, by caller: Caller = .nobody) -> PendingRead
    {
        PendingRead(
            token: token,
            deadline: self.now + self.options.requestTicks,
            start: self.now,
            kind: kind,
            caller: caller
        )
    }

    func answer<Message: WireMessage>(_ token: UInt64, _ message: Message) {
        let start = self.answers.bytes.count
        message.write(to: &self.answers)
        self.answer(token, from: start)
    }

    func answerEmpty(_ token: UInt64) {
        self.answer(token, from: self.answers.bytes.count)
    }

    /// Cancels a request: it gets no reply, but an entry already proposed may still commit.
    public func cancel(_ token: UInt64) {
        if self.proposals.pending.cancel(token) { return }
        self.reads.cancel(token)
        self.longRequests.cancel(token)
        if self.leadership.transfer?.token == token { self.leadership.transfer = nil }
        self.commits.cancel(token)
    }

    /// Stops the member; the next flush fails all pending requests, and applied entries are
    /// committed to the backend.
    public func stop() {
        guard !self.isStopped else { return }
        self.stop(nil)
        self.wantsTurn = true
    }

    func stop(_ reason: StopReason?) {
        if let reason { self.out.stop = reason }
        self.commits.isWanted = true
        if reason == nil { self.startCommit() }
        self.isStopped = true
        self.giveUpProposals(before: .max) { _ in .stopped }
        for read in self.reads.takeAll() {
            guard let token = read.token else { continue }
            self.answer(token, read.isProposalInEtcd ? .notProposed : .stopped)
        }
        for token in self.longRequests.takeAll() { self.answer(token, .stopped) }
        if let transfer = self.leadership.transfer { self.answer(transfer.token, .stopped) }
        self.leadership.transfer = nil
        for token in self.commits.takeWaiting().compactMap(\.token) { self.answer(token, .stopped) }
        self.proposals.queue.removeAll()
        self.proposals.queuedBytes = 0
    }
}

extension ReplicaRequest {
    var isV2: Bool {
        switch self {
        case .v2, .v2Membership: true
        default: false
        }
    }

    var isForLearners: Bool {
        switch self {
        // The read barrier is internal: the member uses it to check whether it can serve.
        case .status, .handOver, .commitBarrier, .readBarrier: true
        case .range(let range): range.serializable
        default: false
        }
    }
}

extension TxnRequest {
    /// Whether all operations are serializable ranges; a transaction with only compares is
    /// linearizable.
    var isSerializable: Bool {
        let operations = self.success + self.failure
        return !operations.isEmpty
            && operations.allSatisfy { operation in
                switch operation.request {
                case .requestRange(let range)?: range.serializable
                case .requestTxn(let nested)?: nested.isSerializable
                default: false
                }
            }
    }
}
