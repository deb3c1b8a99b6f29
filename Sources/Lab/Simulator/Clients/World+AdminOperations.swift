import Basics
import EtcdAPI
import Faults
import Histories
import MVCC
import ReplicaCore
import WorkloadMessages

/// What the operator does.
extension World {
    func planAdminOperation(_ kind: Int) {
        self.plan(.adminOperation(Int32(kind)), within: self.options.adminOperations[kind])
    }

    func runAdminOperation(_ kind: Int) {
        guard self.phase == .faults else { return }
        self.planAdminOperation(kind)
        let nodeIndices = self.nodes.filter(\.isUp).map(\.index)
        guard !nodeIndices.isEmpty else { return }
        let nodeIndex = nodeIndices[self.random.below(nodeIndices.count)]
        switch AdminOperationKind.allCases[kind] {
        case .compact: self.compact(nodeIndex)
        case .moveLeader: self.moveLeader()
        case .lease: self.tendLeases(nodeIndex)
        case .defrag: self.ask(.defrag, nodeIndex, .commitBarrier, .defragment)
        case .reconfigure: self.reconfigure(nodeIndex)
        case .inspect: self.inspect(nodeIndex)
        }
    }

    private func ask(
        _ kind: AdminOperationKind,
        _ nodeIndex: Int,
        _ request: ReplicaRequest,
        _ shape: RPCShape,
        timeout: Int64 = 8_000_000_000
    ) {
        self.call(.adminOperation(kind), nodeIndex, .other(request, shape), -1, timeout: timeout)
    }

    private func compact(_ nodeIndex: Int) {
        let revision = self.operator.knownRevision - self.random.upTo(100)
        guard revision > 1 else { return }
        self.operator.process += 1
        self.operator.compactedRevision = revision
        let id = self.history.invoke(
            process: self.operator.process,
            member: Int16(nodeIndex),
            label: self.history.label("compact"),
            compactingTo: revision,
            at: self.now
        )
        let request = CompactionRequest(revision: revision, physical: self.random.chance(0.5))
        self.call(
            .adminOperation(.compact),
            nodeIndex,
            .compact(request.encode()),
            id,
            timeout: 5_000_000_000
        )
    }

    /// Writes a key and reads it as it was before the compaction: refused as a whole (etcd #18667).
    private func readForgotten(_ nodeIndex: Int) {
        guard self.phase == .faults, self.random.chance(0.5) else { return }
        self.operator.process += 1
        let key = self.history.symbols.intern("operator")
        let value = self.history.symbols.intern("operator.\(self.operator.process)")
        let range = RangeStep(key: key, revision: self.operator.compactedRevision - 1)
        let transaction = Transaction(
            success: [
                .put(key: key, value: value, lease: 0, wantsPrevious: false), .range(range),
            ]
        )
        let id = self.history.invoke(
            process: self.operator.process,
            member: Int16(nodeIndex),
            label: self.history.label("forgotten"),
            transaction: transaction,
            at: self.now
        )
        let request = LoadRequest(
            transaction,
            isSerializable: false,
            symbols: self.history.symbols
        )
        self.call(
            .adminOperation(.compact),
            nodeIndex,
            CallMessage(request),
            id,
            timeout: 5_000_000_000
        )
    }

    private func moveLeader() {
        guard let leader = self.leader, let core = self.nodes[leader].core else { return }
        let voters = core.cluster.voters.map(\.id)
        guard voters.count > 1 else { return }
        let target = voters[self.random.below(voters.count)]
        self.truth?.transfers.append(self.now)
        self.ask(.moveLeader, leader, .moveLeader(MoveLeaderRequest(targetID: target)), .moveLeader)
    }

    func grantLease(_ nodeIndex: Int) {
        self.operator.leaseCount += 1
        // Above those that clients choose.
        let id = 1 << 40 | self.operator.leaseCount
        self.operator.leases.append(id)
        let ttl = Int64(1 + self.random.below(10))
        self.ask(.lease, nodeIndex, .leaseGrant(LeaseGrantRequest(ttl: ttl, id: id)), .leaseGrant)
    }

    private func tendLeases(_ nodeIndex: Int) {
        let draw = self.random.below(4)
        guard draw > 0, !self.operator.leases.isEmpty else { return self.grantLease(nodeIndex) }
        let id = self.operator.leases[self.random.below(self.operator.leases.count)]
        switch draw {
        case 1:
            self.ask(
                .lease,
                nodeIndex,
                .leaseKeepAlive(LeaseKeepAliveRequest(id: id)),
                .leaseKeepAlive
            )
        case 2: self.ask(.lease, nodeIndex, .leaseRevoke(LeaseRevokeRequest(id: id)), .leaseRevoke)
        default:
            let request = LeaseTimeToLiveRequest(id: id, keys: true)
            self.ask(.lease, nodeIndex, .leaseTimeToLive(request), .leaseTimeToLive)
        }
    }

    private func inspect(_ nodeIndex: Int) {
        switch self.random.below(4) {
        case 0: self.ask(.inspect, nodeIndex, .hashKV(HashKVRequest(revision: 0)), .hashKV)
        case 1: self.ask(.inspect, nodeIndex, .status(StatusRequest()), .status)
        case 2: self.ask(.inspect, nodeIndex, .hash(HashRequest()), .hash)
        default:
            let request = MemberListRequest(linearizable: true)
            self.ask(.inspect, nodeIndex, .memberList(request), .memberList)
        }
    }

    // Membership.

    /// Adds a learner, promotes it, removes somebody: one change at a time.
    func reconfigure(_ nodeIndex: Int) {
        guard let core = self.nodes[nodeIndex].core else { return }
        guard !self.operator.isReconfiguring else { return self.interfere(nodeIndex, core) }
        let learners = core.cluster.learners
        let voters = core.cluster.voters
        // Where data is damaged the operator replaces what died and removes nobody else: a minority
        // of few is nobody.
        let replaces = self.damages
        let keepsLearner = replaces && self.options.damagesLearners
        if let learner = learners.first, !keepsLearner || voters.count < self.options.voters,
            self.random.chance(self.options.promotion)
        {
            return self.promote(learner.id, through: nodeIndex)
        }
        let dead = core.cluster.members.first { member in
            self.nodeIndex(of: member.id).map { self.nodes[$0].state == .dead } ?? false
        }
        if replaces, let dead {
            return self.remove(dead.id, through: nodeIndex)
        }
        let wantsMore =
            replaces
            ? voters.count < self.options.voters || keepsLearner
            : voters.count < 3 || voters.count < 7 && self.random.chance(0.5)
        if wantsMore, learners.isEmpty, self.nodes.count < Network.nodesMax {
            return self.addMember(through: nodeIndex)
        }
        guard !replaces else { return }
        if let target = self.prepareRemovalPartition(nodeIndex, core) {
            self.remove(target, through: nodeIndex)
        } else if !self.defersUntilTriggered(.removal) {
            self.remove(nil)
        }
    }

    /// Takes the next step towards one voter more or less.
    func changeVoters() {
        guard !self.operator.isReconfiguring, let leader = self.leader,
            let cluster = self.nodes[leader].core?.cluster
        else { return }
        let mayGrow = cluster.voters.count < 7 && self.nodes.count < Network.nodesMax
        if cluster.voters.count > 2, self.random.chance(cluster.learners.isEmpty ? 0.3 : 0.05) {
            self.remove(self.random.pick(cluster.voters).id, through: leader)
        } else if let learner = cluster.learners.first {
            self.promote(learner.id, through: leader)
        } else if mayGrow {
            self.addMember(through: leader)
        }
    }

    private func addMember(through nodeIndex: Int) {
        let number = self.nodes.count + 1
        let request = MemberAddRequest(
            peerURLs: [Self.peerURL(number)],
            isLearner: self.random.chance(0.8)
        )
        self.change(.add(number), nodeIndex, .memberAdd(request, id: UInt64(number)), .memberAdd)
    }

    private func promote(_ id: UInt64, through nodeIndex: Int) {
        let request = MemberPromoteRequest(id: id)
        self.change(.promote(id), nodeIndex, .memberPromote(request), .memberPromote)
    }

    /// Removes a member, or anybody, unless another change is under way or nobody would be left.
    func remove(_ id: UInt64?) {
        let others = self.nodes.filter { $0.isUp && $0.id != id }
        guard !self.operator.isReconfiguring, !others.isEmpty else { return }
        let asked = others[self.random.below(others.count)]
        guard let cluster = asked.core?.cluster, cluster.voters.count > 1 else { return }
        let target = id ?? cluster.members[self.random.below(cluster.members.count)].id
        if cluster.member(target) != nil { self.remove(target, through: asked.index) }
    }

    private func remove(_ id: UInt64, through nodeIndex: Int) {
        let request = MemberRemoveRequest(id: id)
        self.change(.remove(id), nodeIndex, .memberRemove(request), .memberRemove)
    }

    /// Has the cluster split when two voters are to leave at the same time, and returns one of them; a
    /// second operator asks for the other's removal.
    private func prepareRemovalPartition(
        _ nodeIndex: Int,
        _ core: ReplicaCore<MemoryBackend>
    ) -> UInt64? {
        let voters = core.cluster.voters.map(\.id)
        guard self.options.removalPartition > 0, voters.count >= RemovalPartition.votersMin,
            self.random.chance(self.options.removalPartition)
        else { return nil }
        let followers = voters.filter { $0 != core.leader }
        let leaving = self.shuffled(Array(followers.indices)).prefix(2).map { followers[$0] }
        self.removalPartition = RemovalPartition(
            leaving: leaving,
            changes: 1 + self.random.below(2)
        )
        self.ask(
            .inspect,
            nodeIndex,
            .memberRemove(MemberRemoveRequest(id: leaving[1])),
            .memberRemove
        )
        return leaving[0]
    }

    /// A second operator removes a voter while the first one's change is under way: one has to wait.
    private func interfere(_ nodeIndex: Int, _ core: ReplicaCore<MemoryBackend>) {
        let voters = core.cluster.voters
        guard !self.damages, voters.count > 3, self.random.chance(0.3) else { return }
        let request = MemberRemoveRequest(id: voters[self.random.below(voters.count)].id)
        self.ask(.inspect, nodeIndex, .memberRemove(request), .memberRemove)
    }

    private func change(
        _ change: Operator.Change,
        _ nodeIndex: Int,
        _ request: ReplicaRequest,
        _ shape: RPCShape
    ) {
        self.operator.isReconfiguring = true
        self.operator.change = change
        self.operator.sighting = self.sighting(of: change)
        self.planTornReconfiguration(sparing: nodeIndex)
        self.ask(.reconfigure, nodeIndex, request, shape)
    }

    /// A member that was added, for certain or perhaps, is started.
    func join(_ number: Int) {
        guard number == self.nodes.count + 1 else { return }
        let known = self.nodes.compactMap { $0.core?.members }.max { $0.count < $1.count } ?? []
        var members = known.filter { $0.id != UInt64(number) }
        members.append(
            ClusterMember(id: UInt64(number), peerURLs: [Self.peerURL(number)], isLearner: true)
        )
        let node = self.addNode(founding: nil, firstMembers: members)
        self.trace.note("joins", Int32(node.index), at: self.now)
        self.plan(.start(Int32(node.index), life: 0), within: 500_000_000)
    }

    // What came of it.

    func adminOperationDone(_ kind: AdminOperationKind, _ call: Call) {
        switch kind {
        case .compact:
            guard let response = try? call.message.response(call.answer),
                let answer = response.answer(symbols: &self.history.symbols)
            else { return self.fail(.answers, "a compaction got an invalid response") }
            self.history.complete(call.operation, with: answer, at: self.now)
            if case .compact = call.message { self.readForgotten(call.node) }
        case .reconfigure:
            self.operator.isReconfiguring = false
            self.removalPartition = nil
            if let sighting = self.operator.sighting { self.coverage.add(sighting) }
            if case .add(let number) = self.operator.change { self.join(number) }
            self.continueTornReconfiguration()
        case .moveLeader, .lease, .defrag, .inspect: break
        }
    }

    func adminOperationFailed(
        _ kind: AdminOperationKind,
        _ call: Call,
        _ ending: CallEnding,
        isUnknown: Bool
    ) {
        switch kind {
        case .compact:
            self.history.complete(
                call.operation,
                outcome: isUnknown ? .info : .fail,
                error: self.history.label(ending.message),
                at: self.now
            )
        case .reconfigure:
            self.operator.isReconfiguring = false
            self.removalPartition = nil
            if case .add(let number) = self.operator.change, isUnknown { self.join(number) }
        case .moveLeader, .lease, .defrag, .inspect: break
        }
    }
}
