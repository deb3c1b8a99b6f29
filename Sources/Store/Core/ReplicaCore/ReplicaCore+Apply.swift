import Access
import Basics
import EtcdAPI
import MVCC
import Raft

#if PlantedBugs
import PlantedBugs
#endif

extension ReplicaCore {
    func apply(_ entries: [Entry]) {
        for entry in entries {
            self.apply(entry)
            self.snapshots.loggedBytes += entry.data.count
            guard !self.isStopped else { return }
        }
        if let last = entries.last { self.raft.applied(to: last.index) }
    }

    private func apply(_ entry: Entry) {
        precondition(
            entry.index == self.appliedIndex + 1,
            "entry \(entry.index) is to be applied behind entry \(self.appliedIndex)"
        )
        let isNew = entry.index > self.commits.index
        if entry.index == self.commits.index, let reason = self.mismatch(entry) {
            return self.stop(reason)
        }
        let writtenBytes = self.keyspace.counts.writtenBytes
        switch entry.type {
        case .normal:
            if isNew { self.applyNormal(entry) } else { self.applyAgain(entry) }
        case .confChange, .confChangeV2: self.applyChange(entry, isNew: isNew)
        default: self.refuse(entry, "is of the unknown type \(entry.type.rawValue)")
        }
        guard !self.isStopped else { return }
        self.appliedIndex = entry.index
        self.appliedTerm = entry.term
        if isNew {
            let rowBytes = self.keyspace.counts.writtenBytes &- writtenBytes
            self.commits.noteApplied(entry, rowBytes: rowBytes)
            self.commitIfNearQuota()
        }
        // Replay has reached the consistent index, so switch to the backend's membership without
        // waiting for another entry.
        if entry.index == self.commits.index { self.replayed = nil }
        guard entry.type == .normal, entry.data.isEmpty else { return }
        // An initial member waits for a leader's no-op entry before it publishes its attributes.
        self.wantsTurn = true
        self.startLeading(entry)
    }

    /// Checks that the entry replayed at the consistent index is the one that the backend applied;
    /// nil if so.
    private func mismatch(_ entry: Entry) -> StopReason? {
        let (listed, logged) = (self.cluster.members, self.replayed?.members ?? [])
        // One member in common is enough: what older versions of etcd wrote may lack some, or list some that
        // were removed.
        let isKnown = listed.contains { member in logged.contains { $0.id == member.id } }
        guard isKnown || listed.isEmpty || logged.isEmpty else {
            return .databaseMismatch(
                "the database lists none of the members in the WAL: it belongs to another "
                    + "cluster; restore the correct database, or \(StopReason.replacement)"
            )
        }
        // A different term means that the log lost the applied entry and received another. Older
        // etcd backends store no term.
        let isApplied = self.commits.term == 0 || entry.term == self.commits.term
        return isApplied ? nil : .diverged(.contradictsCommitted(entry.index))
    }

    /// Stops the member on an entry that it cannot apply, since skipping it would make the state
    /// diverge.
    func refuse(_ entry: Entry, _ why: String) {
        self.stop(.entryNotUnderstood("entry \(entry.index) of term \(entry.term) \(why)"))
    }

    private func applyNormal(_ entry: Entry) {
        let logged: LoggedRequest
        do throws(WireError) {
            logged = try LoggedRequest(decoding: entry.data)
        } catch {
            if let request = V2Request(mending: entry.data) { return self.apply(request, entry) }
            return self.refuse(entry, "cannot be read: \(error)")
        }
        switch logged {
        case .nothing: break
        case .request(let request): self.apply(request, entry)
        case .v2(let request): self.apply(request, entry)
        case .unknown(let field):
            self.refuse(entry, "is a request of kind \(field), which this version does not know")
        }
    }

    private func apply(_ logged: InternalRaftRequest, _ entry: Entry) {
        guard let request = logged.request else { return }
        let id = logged.id != 0 ? logged.id : logged.header?.id ?? 0
        let slot = self.proposals.pending.take(id)
        if slot == nil { self.scratch.removeAll() }
        let start = self.answers.bytes.count
        do throws(EtcdError) {
            var asks: Bool {
                #if PlantedBugs
                if PlantedBug.rightsAskedByProposer.isAlive { return false }
                #endif
                return self.permissions.accounts.isEnabled
            }
            if asks { try self.check(request, logged.header) }
            if slot == nil {
                try self.apply(request, entry, into: &self.scratch)
            } else {
                try self.apply(request, entry, into: &self.answers)
            }
            self.raiseAlarmIfFull(request)
            if let slot, let token = slot.token { self.finish(token, slot, request, start) }
        } catch {
            if let token = slot?.token { self.answer(token, error) }
        }
        if case .leaseRevoke = request { self.endRenewals() }
        self.commits.changes += self.keyspace.changes.count
    }

    private func finish(
        _ token: UInt64,
        _ slot: PendingTable.Slot,
        _ request: InternalRaftRequest.Request,
        _ start: Int
    ) {
        switch (slot.kind, request) {
        case (.keepAlive(let lease), _):
            // Renew again: a new leader may have taken over and started from the old checkpoint.
            self.renew(token, lease)
        case (.downgrade, _): self.answerDowngrade(token)
        case (_, .compaction(let compaction)) where compaction.physical:
            self.longRequests.compactionWaiters.append(token)
        default: self.answer(token, from: start)
        }
    }

    /// Applies a request and appends its response.
    ///
    /// - Throws: The error for the client, which is the same on every member. The failed operation
    ///   has no effect.
    private func apply(
        _ request: InternalRaftRequest.Request,
        _ entry: Entry,
        into writer: inout WireWriter
    ) throws(EtcdError) {
        try self.checkAlarms(request)
        let header = self.header
        switch request {
        case .range(let range): try self.keyspace.range(range, header: header, into: &writer)
        case .put(let put): try self.keyspace.put(put, header: header, into: &writer)
        case .deleteRange(let deletion):
            self.keyspace.deleteRange(deletion, header: header, into: &writer)
        case .txn(let txn): try self.keyspace.txn(txn, header: header, into: &writer)
        case .compaction(let compaction):
            try self.keyspace.compact(compaction.revision)
            self.out.events.append(.compactionBegan(revision: compaction.revision))
            CompactionResponse(header: self.fullHeader).write(to: &writer)
        case .leaseGrant(let grant): try self.grant(grant, into: &writer)
        case .leaseRevoke(let revocation):
            try self.keyspace.revokeLease(revocation.id)
            LeaseRevokeResponse(header: self.fullHeader).write(to: &writer)
        case .leaseCheckpoint(let request):
            for checkpoint in request.checkpoints {
                self.keyspace.checkpointLease(checkpoint.id, remaining: checkpoint.remainingTTL)
            }
        case .alarm(let alarm): self.apply(alarm, into: &writer)
        case .clusterVersionSet, .clusterMemberAttrSet, .downgradeInfoSet:
            let result = self.cluster.apply(request, to: &self.keyspace.store)
            if let result { self.note(result, entry) }
        default: try self.applyToAccounts(request, entry, into: &writer)
        }
    }

    /// Enforces the CORRUPT and NOSPACE alarms, which are replicated, so all members reject the
    /// same requests.
    private func checkAlarms(_ request: InternalRaftRequest.Request) throws(EtcdError) {
        guard !self.cluster.alarms.isEmpty else { return }
        switch request {
        case .range, .put, .deleteRange, .txn, .compaction, .leaseGrant, .leaseRevoke:
            if self.cluster.hasAlarm(.corrupt) { throw .corrupt }
        default: return
        }
        if self.isForbidden(request) { throw .noSpace }
    }

    private func grant(
        _ request: LeaseGrantRequest,
        into writer: inout WireWriter
    ) throws(EtcdError) {
        let ttl = try self.keyspace.grantLease(request.id, ttl: request.ttl)
        LeaseGrantResponse(header: self.fullHeader, id: request.id, ttl: ttl).write(to: &writer)
    }

    private func apply(_ request: AlarmRequest, into writer: inout WireWriter) {
        let before = self.cluster.alarms
        let result = self.cluster.apply(.alarm(request), to: &self.keyspace.store)
        var alarms: [AlarmMember] = []
        if case .alarms(let told)? = result { alarms = told }
        AlarmResponse(header: self.fullHeader, alarms: alarms).write(to: &writer)
        if request.memberID == self.id, request.alarm == .noSpace { self.proposals.alarmTick = nil }
        guard self.cluster.alarms != before else { return }
        self.out.events.append(.alarmsChanged(self.cluster.alarms.map(\.message)))
    }

    private func apply(_ request: V2Request, _ entry: Entry) {
        guard V2Paths.concernsCluster(request) else { return self.applyToKeys(request) }
        self.note(self.cluster.apply(request, to: &self.keyspace.store), entry)
    }

    private func note(_ result: ClusterRequestResult, _ entry: Entry) {
        self.mirror(result)
        switch result {
        case .attributes(let id): self.noteChange(id, .updated)
        case .version(let version): self.noteVersion(version, entry)
        case .downgrade: self.out.events.append(.downgrade(self.cluster.downgrade))
        case .alarms, .ignored: break
        case .invalid(let why): self.refuse(entry, why)
        }
    }

    /// The response header with the current revision.
    var fullHeader: ResponseHeader {
        var header = self.header
        header.revision = self.keyspace.currentRevision
        return header
    }
}
