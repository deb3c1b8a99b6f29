import Basics
import Checkers
import EtcdAPI
import Faults
import Histories
import LabEvents
import MVCC
import Raft
import ReplicaCore
import Verdicts
import WorkloadMessages
import Workloads

/// From faults over a healed quorum to the final checks.
extension World {
    func look() {
        let interval: Int64 = self.phase == .faults ? 1_000_000_000 : 100_000_000
        self.queue.push(.look, at: self.now + interval)
        switch self.phase {
        case .faults: self.lookAtFaults()
        case .quorum: self.lookAtQuorum()
        case .healed: self.lookAtHealed()
        case .reading: self.lookAtReading()
        case .requesting: if !self.sendRequiredRequests() { self.enter(.over) }
        case .over: break
        }
    }

    private func enter(_ phase: Phase) {
        self.phase = phase
        self.phaseBegan = self.now
        self.trace.began(phase, at: self.now)
        if self.options.isMeasured, phase == .reading { self.record(RunPhase.final) }
    }

    private func lookAtFaults() {
        self.checkCatchUp()
        guard self.now >= self.options.faultPhase else { return }
        let hasEnough = self.history.operations.count >= self.options.operations
        guard hasEnough || self.now >= 5 * self.options.faultPhase else { return }
        self.endFaults()
        // The lab would have no record of these faults.
        if !self.options.isMeasured { self.abandonSome() }
        self.enter(.quorum)
    }

    private func endFaults() {
        self.phase = .quorum
        for number in self.effects.indices { self.heal(fault: number) }
        for link in self.network.links.indices {
            self.network.links[link].latency = 0
            self.network.links[link].jitter = 0
            self.network.links[link].cloggedUntil = 0
        }
        for node in self.nodes {
            node.slowness = 1
            node.failsNextSync = false
            node.fuse = .max
            node.tearTime = .max
            node.tickTime = 1_000_000_000 / Int64(self.options.ticksPerSecond)
            self.resume(node.index, node.life)
            if node.state == .down { self.start(node.index, node.life) }
        }
    }

    /// Leaves a minority broken, so that the rest has to get on without it.
    private func abandonSome() {
        if self.options.sabotage == .deadMajority {
            self.abandoned = Array(0...(self.options.voters / 2))
            for nodeIndex in self.abandoned {
                self.kill(self.nodes[nodeIndex], cutsPower: false, restarts: false)
            }
            return
        }
        if self.mayLoseMinority { return self.loseMinority() }
        guard self.reconfigures == 0, self.hasFounders, self.random.chance(0.5),
            !self.nodes.contains(where: \.isStruck)
        else { return }
        let count = self.random.below((self.options.voters - 1) / 2 + 1)
        let founders = Array(0..<self.options.voters)
        self.abandoned = Array(self.shuffled(founders).prefix(count))
        let isKilled = self.random.chance(0.5)
        for nodeIndex in self.abandoned {
            if isKilled {
                self.kill(self.nodes[nodeIndex], cutsPower: true, restarts: false)
            } else {
                for other in self.nodes where other.index != nodeIndex {
                    self.cut(nodeIndex, other.index)
                    self.cut(other.index, nodeIndex)
                }
            }
        }
    }

    /// Whether the voters are those that the cluster was founded with, as far as anybody knows.
    private var hasFounders: Bool {
        self.nodes.allSatisfy { node in
            node.core.map { $0.configuration.allVoters.count == self.options.voters } ?? true
        }
    }

    private var reconfigures: Int64 {
        guard let kind = AdminOperationKind.allCases.firstIndex(of: .reconfigure) else { return 0 }
        return self.options.adminOperations[kind]
    }

    private func awaitQuorumAgain() {
        self.quorumTarget = nil
        self.enter(.quorum)
    }

    private func look(at change: InterruptedChange) {
        if self.now >= change.deadline {
            self.interruptedChange = nil
            self.loseMinority()
            if self.isMinorityLost, change.entry != nil { self.lossesDuringChanges += 1 }
            self.awaitQuorumAgain()
        } else if change.entry == nil {
            self.changeVoters()
        }
    }

    private func lookAtQuorum() {
        if let change = self.interruptedChange { return self.look(at: change) }
        if self.isMinorityLost, !self.isMajority(self.survivors) {
            // A change that was still under way has reached them, and needs a lost member.
            self.healAbandoned()
            return self.awaitQuorumAgain()
        }
        let patience = self.now - self.phaseBegan
        let members = self.members.filter { !self.abandoned.contains($0.index) }
        guard let leader = self.leader, !self.abandoned.contains(leader) else {
            guard patience > self.options.recoveryTime else { return }
            return self.fail(.election, "timed out waiting for a healed quorum to elect a leader")
        }
        let target = self.quorumTarget ?? self.nodes[leader].core?.commitIndex ?? 0
        self.quorumTarget = target
        let isBehind = members.first { ($0.core?.appliedIndex ?? 0) < target }
        if let isBehind {
            guard patience > 2 * self.options.recoveryTime else { return }
            return self.fail(
                .convergence,
                "\(isBehind.name) has applied index \(isBehind.core?.appliedIndex ?? 0), but"
                    + " the commit index was \(target) when the healed quorum had a leader"
            )
        }
        guard self.answeredCall > self.phaseBegan else {
            guard patience > 2 * self.options.recoveryTime else { return }
            return self.fail(.progress, "timed out waiting for a response from a healed quorum")
        }
        self.healAbandoned()
        if !self.planInterruptedChange() { self.enter(.healed) }
    }

    private func healAbandoned() {
        for nodeIndex in self.abandoned {
            for other in self.nodes where other.index != nodeIndex {
                self.healLink(nodeIndex, other.index)
                self.healLink(other.index, nodeIndex)
            }
            if self.nodes[nodeIndex].state == .down {
                self.start(nodeIndex, self.nodes[nodeIndex].life)
            }
        }
        self.abandoned = []
        self.isMinorityLost = false
    }

    private func lookAtHealed() {
        guard self.now - self.phaseBegan > 1_000_000_000 else { return }
        if self.options.sabotage == .bentDatabase {
            let row = Array("bent".utf8)
            self.members.last?.core?.keyspace.store.put(.alarm, row.span, row.span)
        }
        self.enter(.reading)
    }

    // The end.

    /// The nodes of the cluster's members, as the leader knows them.
    var members: [Node] {
        guard let leader = self.leader, let core = self.nodes[leader].core else { return [] }
        return core.cluster.members.compactMap { member in
            self.nodeIndex(of: member.id).map { self.nodes[$0] }
        }.filter { $0.state != .dead }
    }

    private func lookAtReading() {
        let patience = self.now - self.phaseBegan
        if self.clients.contains(where: \.isOpen) || !self.canaryRequests.isEmpty {
            guard patience > self.options.recoveryTime else { return }
            return self.fail(.answeredInTime, "a client is still waiting for a response")
        }
        if !self.hasReadAll {
            self.hasReadAll = true
            for node in self.members where node.core?.isLearner == false {
                self.readAll(node.index)
            }
            self.askAllProgress()
            return
        }
        if self.finalReads > 0 {
            guard patience > 2 * self.options.recoveryTime else { return }
            return self.fail(.progress, "a healed cluster did not serve a linearizable read")
        }
        if self.oweProgress {
            guard patience > 2 * self.options.recoveryTime else { return }
            return self.fail(.answeredInTime, "a watch did not respond to a progress request")
        }
        guard let difference = self.difference else { return self.endReading() }
        // Rows that differ after the same entries will not become equal.
        let isFinal = difference.property == .equalReplicas
        guard isFinal || patience > 2 * self.options.recoveryTime else { return }
        self.fail(difference)
    }

    private func endReading() {
        guard self.options.distance > 0 else { return self.enter(.over) }
        // The watches would tell of writes that the history lacks.
        self.leaveAllWatches()
        self.requiredRequests = RequiredRequest.all[...]
        self.enter(.requesting)
    }

    private func readAll(_ nodeIndex: Int) {
        self.finalReads += 1
        self.operator.process += 1
        let operation = WorkloadOperation.readEverything(symbols: &self.history.symbols)
        guard case .transaction(let transaction, let isSerializable) = operation.request else {
            return
        }
        let request = LoadRequest(
            transaction,
            isSerializable: isSerializable,
            symbols: self.history.symbols
        )
        let id = self.history.invoke(
            process: self.operator.process,
            member: Int16(nodeIndex),
            label: self.history.label(operation.label),
            transaction: transaction,
            at: self.now
        )
        let timeout = 3_000_000_000 + 4 * self.options.distance
        self.call(.final, nodeIndex, CallMessage(request), id, timeout: timeout)
    }

    /// A read at the end that failed is tried again: nothing is wrong any more.
    ///
    /// A member that has just joined may learn only now that it is a learner, which serves none.
    func readAgain(_ call: Call) {
        self.finalReads -= 1
        if self.nodes[call.node].core?.isLearner != true { self.readAll(call.node) }
    }

    /// In what members differ, nil when they have converged.
    private var difference: LogCheck.Finding? {
        let members = self.members
        guard let first = members.first(where: { $0.core?.isLeader == true }), let core = first.core
        else { return (.election, "a healed cluster has no leader") }
        for node in members {
            guard let other = node.core, other.appliedIndex == core.commitIndex,
                other.commitIndex == core.commitIndex
            else {
                return (
                    .convergence,
                    "\(node.name) has applied index \(node.core?.appliedIndex ?? 0), but"
                        + " \(first.name) has commit index \(core.commitIndex)"
                )
            }
            if other.keyspace.isCompacting {
                return (.convergence, "\(node.name) did not finish its compaction")
            }
        }
        return self.rowDifference(first, members) ?? self.boundDifference(members)
            ?? self.versionDifference(core, members)
    }

    /// A cluster behaves as the oldest of its members; one that is dead keeps it from rising.
    private func versionDifference(
        _ leader: ReplicaCore<MemoryBackend>,
        _ members: [Node]
    ) -> LogCheck.Finding? {
        guard leader.cluster.members.count == members.count,
            let oldest = members.compactMap({ ClusterVersion($0.release.rawValue) }).min(),
            leader.cluster.version != oldest.release
        else { return nil }
        let version = leader.cluster.version.map { "\($0)" } ?? "unset"
        return (
            .convergence,
            "the cluster version is \(version), but the lowest member version is \(oldest)"
        )
    }

    private func rowDifference(_ first: Node, _ members: [Node]) -> LogCheck.Finding? {
        guard let core = first.core, let hash = try? core.keyspace.hash(0) else { return nil }
        let rows = core.keyspace.store.fullHash()
        self.finalHash = rows
        for node in members where node.index != first.index {
            guard let other = node.core else { continue }
            let otherHash = try? other.keyspace.hash(0)
            guard otherHash == hash else {
                return (
                    .equalReplicas,
                    "\(first.name) and \(node.name) have applied the same entries, but"
                        + " their HashKV results differ"
                )
            }
            guard other.configuration == core.configuration else {
                return (
                    .equalReplicas,
                    "\(first.name) and \(node.name) have applied the same entries, but"
                        + " their voters or learners differ"
                )
            }
            guard other.keyspace.store.fullHash() == rows else {
                return (
                    .equalReplicas,
                    "\(first.name) and \(node.name) have applied the same entries, but"
                        + " their backends differ"
                )
            }
        }
        return nil
    }

    /// What a member may keep in memory and on its disk once everything is quiet.
    private func boundDifference(_ members: [Node]) -> LogCheck.Finding? {
        let slack: UInt64 = 2_000
        let entries = self.options.snapshotCount + self.options.snapshotCatchUp + slack
        let entryBytes = UInt64(600 + 4 * self.options.workload.valueSize)
        let kept = self.options.snapshotCount + slack
        let bytes =
            UInt64(self.options.snapshotsKept + 1) * kept * entryBytes
            + UInt64(8 * self.options.segmentBytes)
        for node in members {
            guard let core = node.core else { continue }
            let held = core.stableIndex + 1 - core.firstIndex
            if held > entries {
                return (
                    .boundedLog,
                    "\(node.name) keeps \(held) entries in memory; the limit is \(entries)"
                )
            }
            if UInt64(node.disk.byteCount) > bytes {
                return (
                    .boundedLog,
                    "\(node.name) keeps \(node.disk.byteCount) bytes on disk; the limit is"
                        + " \(bytes)"
                )
            }
        }
        return nil
    }

    func judge() {
        self.digest.mix(self.finalHash)
        let evaluation = RunEvaluation(
            of: self.history,
            against: self.expectations,
            // A run whose unknown outcomes cannot be told apart soon is counted as undecided, unless
            // somebody wants to read about it.
            effort: self.options.recordsWorld ? .full : .brief
        )
        self.evaluation = evaluation
        for finding in evaluation.outcome.violations {
            self.fail(
                finding.kind.property,
                "\(finding.name): \(finding.sentence) \(finding.detail)"
            )
        }
    }

    /// The history is checked for everything that it has evidence for.
    var expectations: Expectations {
        var expectations = Expectations.undeclared
        expectations.clockDriftMax = self.clockDriftMax
        expectations.cover(self.options.workload)
        // A scripted run has watches and leases that its options do not name.
        expectations.watch = true
        expectations.lease = true
        expectations.operationsMin = 0
        return expectations
    }

    /// By which share members' clocks may run faster than the clients' one.
    private var clockDriftMax: Double {
        func strikes(_ kind: UnscheduledFaultKind) -> Bool {
            zip(UnscheduledFaultKind.allCases, self.options.unscheduledFaults).contains {
                $0 == kind && $1 > 0
            }
        }
        // A clock that jumps may end any lease: then only the other promises are judged.
        return strikes(.jump) ? 0.999_999 : strikes(.drift) ? Double(Self.driftPercentMax) / 100 : 0
    }
}

extension Violation.Kind {
    fileprivate var property: Property {
        switch self.subject {
        case .watches: .watches
        case .leases: .leases
        case .permissions: .rights
        case .data where self == .lostWrite: .acknowledgedWrites
        case .data where self == .watchDiffers: .watches
        case .data, .locks, .members: .linearizability
        }
    }
}
