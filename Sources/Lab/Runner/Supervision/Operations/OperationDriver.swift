import Chaos
import ClusterModel
import Clusters
import Faults
import LabPlatform
import Launchers
import Planning
import Platform

/// Runs a cluster operation as a fault. Its probe is the result that the operation waited for.
actor OperationDriver: FaultDriver {
    let operation: ClusterOperation
    let isForced: Bool
    var admin: ClusterAdmin
    /// The store of an upgrade, once it has been found.
    var store: MemberStore?
    /// The hosts that the checks could not reach, and what they corrected on the others.
    var hosts: (lost: [String], changes: [ProbeResult]) = ([], [])
    /// The members whose data the checks did not find.
    var emptyMembers: [String] = []
    /// The planner's only step for this operation; nil for a rolling one, and where the planner has no part.
    var plannedStep: LoggedStep?
    private var results: [ProbeResult] = []

    init?(_ fault: Fault, admin: ClusterAdmin) {
        guard let operation = fault.operation else { return nil }
        self.operation = operation
        self.isForced = fault.isForced
        self.admin = admin
    }

    func note(_ origin: FaultOrigin) async { self.admin.overlapsFaults = origin == .overlap }

    func apply(_ fault: ActiveFault) async throws {
        self.admin.faultID = fault.id
        let admin = self.admin
        defer { Task { await admin.roster.show(nil) } }
        let cluster = await admin.roster.cluster
        let members = fault.action.members.compactMap { cluster[$0] }
        switch self.operation {
        case .moveLeader: self.results = [try await admin.procedures.moveLeader(to: members[0])]
        case .updateMember: self.results = [try await admin.update(members[0])]
        case .compact(let revision): self.results = [try await admin.compact(upTo: revision)]
        case .defrag:
            for member in members { self.results.append(try await admin.defragment(member)) }
        case .backup(let file): self.results = [try await admin.backUp(to: file)]
        case .corrupt(_, let corruption):
            let pending = try await self.begin(fault, on: members)
            let damage = await admin.damage(corruption, of: members[0], seed: fault.seed)
            self.results = try await [damage] + self.completeDamage(pending)
        case .rotateCertificates:
            for member in members {
                self.results.append(try await admin.rotateCertificate(of: member))
            }
        case .oldDisk: self.results = try await self.restartOnOldDisk(members[0], for: fault)
        case .emptyDisk:
            let pending = try await self.begin(fault, on: members)
            var loss = await ServiceAdmin(admin: admin).emptyDisk(of: members[0])
            if fault.origin == .repair, loss.passed { loss.discardedAt = MonotonicClock.now() }
            self.results = try await [loss] + self.completeDamage(pending)
        case .named(let name, _):
            for member in members {
                self.results.append(await ServiceAdmin(admin: admin).operate(name, on: member))
            }
        case .downgrade where cluster.hasBuiltInStore:
            let pending = try await self.begin(fault, on: members)
            self.results =
                try await admin.complete(pending) + [
                    admin.confirmDowngrade(to: pending.clusterVersion ?? "")
                ]
        case .restore, .forceNewCluster:
            let lock = try await admin.roster.backupTimer.hold(cluster, within: admin.copyLimit)
            defer { withExtendedLifetime(lock) {} }
            let served = admin.highestRevision
            let pending = try await self.begin(fault, on: members)
            self.results = try await admin.complete(pending)
            self.results += admin.noteOnRepeatedRevisions(after: pending, upTo: served)
        case .add, .promote, .remove, .replace, .upgrade, .downgrade, .rollingRestart:
            self.results = try await admin.complete(self.begin(fault, on: members))
        }
        self.results += self.skippedMembers(of: fault, in: cluster)
        self.results += self.droppedMembers(among: members).map { member in
            .result(
                member.name,
                "was removed, and its unit and old data remain on \(member.host); keep clients away from"
                    + " it, and run tern up \(cluster.name) if it returns"
            )
        }
        self.results += self.hosts.changes
    }

    private func restartOnOldDisk(
        _ member: ResolvedMember,
        for fault: ActiveFault
    ) async throws -> [ProbeResult] {
        let admin = self.admin
        let copies = await admin.roster.cluster.storage(of: member).map(ResolvedCluster.staged)
        defer { for path in copies { try? Files.remove(path) } }
        var results = [try await admin.procedures.copyDisk(of: member)]
        let pending = try await self.begin(fault, on: [member])
        do { try await admin.procedures.revertDisk(of: member) } catch {
            // The member must still be started.
            results.append(.result(member.name, "was not reverted: \(error)", passed: false))
        }
        return try await results + self.completeDamage(pending)
    }

    /// Starts a member after an attempt to damage its disk.
    private func completeDamage(_ pending: PendingOperation) async throws -> [ProbeResult] {
        await self.admin.injector.noteSparedDisk(by: self.admin.faultID)
        return try await self.admin.complete(pending)
    }

    /// The members that a forced restore leaves out.
    private func droppedMembers(among members: [ResolvedMember]) -> [ResolvedMember] {
        guard case .restore(.backup, let dropped) = self.plannedStep?.step else { return [] }
        return members.filter { dropped.contains($0.name) }
    }

    /// The members that `@all` did not match.
    private func skippedMembers(
        of fault: ActiveFault,
        in cluster: ResolvedCluster
    ) -> [ProbeResult] {
        guard fault.record.fault.targets.contains(.all) else { return [] }
        // Its target names the candidates, of which one is chosen.
        if case .moveLeader = self.operation { return [] }
        var results: [ProbeResult] = []
        for member in cluster.serviceMembers ?? cluster.members
        where !fault.action.members.contains(member.name) {
            let isLearner = member.isLearner == true && !fault.record.fault.has(.restartsMembers)
            let reason = isLearner ? "is a learner" : "was not running"
            results.append(.skipped(member.name, "was skipped, because it \(reason)"))
        }
        return results
    }

    /// Records the operation as pending, with all that is needed to complete it after a crash.
    private func begin(
        _ fault: ActiveFault,
        on members: [ResolvedMember]
    ) async throws -> PendingOperation {
        var pending = PendingOperation(fault.record.fault, members: fault.action.members)
        var added: ResolvedMember?
        let dropped = self.droppedMembers(among: members).map(\.name)
        pending.members.removeAll(where: dropped.contains)
        switch self.operation {
        case .add(_, let isLearner):
            added = try await self.admin.roster.newMember(
                pending.members[0],
                avoiding: self.hosts.lost
            )
            added?.isLearner = isLearner ? true : nil
            await self.admin.injector.claim(pending.members[0], for: fault.id)
        case .replace, .corrupt, .oldDisk:
            pending.formerID = try await self.admin.procedures.listedID(of: members[0])
        case .upgrade, .downgrade, .rollingRestart:
            if case .downgrade = self.operation, let store = self.store {
                try await self.admin.enableDowngrade(to: self.admin.downgradeTarget(on: store))
            }
            pending.members = await self.admin.observation().stoppingOrder(of: pending.members)
            guard let store = self.store else { break }
            pending.store = store
            pending.clusterVersion = "\(try await self.admin.clusterVersion())"
        case .restore(let file, let asked):
            let revision = try await self.admin.revision(ofBackup: file)
            let bump = asked > 0 ? asked : await self.admin.defaultBump(after: revision)
            pending.fault = Fault(
                .restore,
                .restore(file: file, bump: bump),
                isForced: self.isForced
            )
            // An empty store is at revision 1, but etcd's bump counts from its newest key.
            let amount = bump > 0 && revision == 1 ? bump + 1 : bump
            try await self.admin.stageRestore(from: file, bump: amount, without: dropped)
            pending.formerID = self.admin.roster.observer.census.clusterID
            pending.backupRevision = revision
        case .promote, .remove, .moveLeader, .compact, .defrag, .backup, .rotateCertificates,
            .forceNewCluster, .updateMember, .emptyDisk, .named:
            break
        }
        if let step = self.plannedStep, !self.admin.isOwnedByRun {
            self.admin.roster.directory.log(step)
        }
        try await self.admin.roster.update { [pending, added] cluster in
            cluster.pendingOperation = pending
            if let added { cluster.changeMembers { $0.append(added) } }
            cluster.changeMembers { $0.removeAll { dropped.contains($0.name) } }
        }
        return pending
    }

    func probe(_ fault: ActiveFault, _ phase: ProbeResult.Phase) -> [ProbeResult] {
        guard phase == .during else { return [] }
        return self.results.isEmpty
            ? [.result("cluster", "no result was observed", passed: false)] : self.results
    }

    /// An operation does not last.
    func recheck(_ fault: ActiveFault) -> [String] { [] }

    func awaitEnd(of fault: ActiveFault) -> Bool { false }

    /// An operation is permanent.
    func undo(_ fault: ActiveFault) {}
}
