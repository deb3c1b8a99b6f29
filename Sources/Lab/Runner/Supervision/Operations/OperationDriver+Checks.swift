import Chaos
import ClusterModel
import Clusters
import Faults
import Launchers
import Planning
import Platform

/// The refusals that come before an operation changes anything.
extension OperationDriver {
    func check(_ fault: Fault, _ action: FaultAction) async throws {
        let cluster = await self.admin.roster.cluster
        try await self.checkIsNotBusy(cluster, for: fault)
        let writesFiles = !fault.kind.traits.isDisjoint(with: [
            .addsMember, .discardsData, .changesVersion,
        ])
        // The first record of a cluster that release 0.5.0 has installed must agree with its units.
        let needsRecord = cluster.keepsRecord && self.admin.roster.directory.cachedRecord == nil
        if writesFiles || needsRecord && fault.needsHostLock {
            let (found, changes) = try await self.admin.prepareHosts()
            self.note(found)
            self.hosts.changes += changes
        }
        // A refusal must not hide the repairs.
        let repairs = self.hosts.changes.map { "note: \($0.detail)\n" }.joined()
        do {
            _ = try await self.checkIsPossible(fault, action, in: cluster)
        } catch let error as FaultNotReady {
            throw FaultNotReady("\(repairs)\(error)")
        } catch let error as ControlError where !repairs.isEmpty {
            throw ControlError("\(repairs)\(error)", exitCode: error.exitCode)
        }
    }

    /// Makes the same checks without repairing any host, and returns the planner's steps.
    func plan(_ fault: Fault, _ action: FaultAction) async throws -> [PlannedStep] {
        let cluster = await self.admin.roster.cluster
        try await self.checkIsNotBusy(cluster, for: fault)
        self.note(try await HostComparison.all(of: cluster, isBrief: true))
        return try await self.checkIsPossible(fault, action, in: cluster)
    }

    private func note(_ hosts: [HostComparison]) {
        self.hosts.lost = hosts.lostHosts
        self.emptyMembers = hosts.flatMap(\.emptyMembers)
    }

    private func checkIsPossible(
        _ fault: Fault,
        _ action: FaultAction,
        in cluster: ResolvedCluster
    ) async throws -> [PlannedStep] {
        if let problem = try await self.problem(of: fault.kind, with: action.members, in: cluster) {
            throw ControlError("\(fault): \(problem)", exitCode: 64)
        }
        do {
            try await self.checkState(for: action.members, in: cluster)
            let steps = try await self.askPlanner(about: fault, on: action.members)
            if fault.has(.discardsData), !self.acceptsRisk, let member = action.members.first {
                try await self.admin.procedures.requireCopies(besides: member)
            }
            return steps
        } catch let error as FaultNotReady {
            throw FaultNotReady("\(fault): \(error)")
        }
    }

    private func checkIsNotBusy(_ cluster: ResolvedCluster, for fault: Fault) async throws {
        guard let pending = cluster.pendingOperation,
            !fault.has(.maintenance) || pending.fault.has(.startsEpoch)
        else { return }
        guard await !self.admin.roster.isOperating else {
            throw FaultNotReady(
                "\(fault): \(pending.fault) is in progress; retry when it has finished"
            )
        }
        // A restore replaces all that a failed operation has left, and a lost host may allow nothing else.
        if fault.kind == .restore { return }
        throw FaultNotReady(
            "\(fault): \(pending.fault) is unfinished; complete it with tern up \(cluster.name)"
        )
    }

    /// The reason why the operation makes no sense for this cluster; nil if it does.
    private func problem(
        of kind: FaultKind,
        with names: [String],
        in cluster: ResolvedCluster
    ) async throws -> String? {
        if let remote = cluster.members.first(where: { !$0.isLocal }), !cluster.usesSystemd {
            return
                "\(remote.name) runs on \(remote.host), which only the launcher systemd reaches"
        }
        if let obstacle = try await self.obstacleOnHosts(
            of: names.compactMap { cluster[$0] },
            for: kind
        ) {
            return obstacle
        }
        let nested = cluster.members.first {
            cluster.walDirectory(of: $0)?.hasPrefix($0.dataDirectory + "/") == true
        }
        if let nested, kind.traits.contains(.swapsFiles) {
            return "the wal-dir of \(nested.name) is inside its data directory"
        }
        return try await self.problemOfArguments(names, in: cluster)
    }

    /// The reason why the operation cannot take these members, or its file; also finds its store.
    private func problemOfArguments(
        _ names: [String],
        in cluster: ResolvedCluster
    ) async throws -> String? {
        let learner = names.first { cluster[$0]?.isLearner == true }
        switch self.operation {
        case .add:
            if cluster[names[0]] != nil { return "\(names[0]) is already a member" }
            return try await self.admin.obstacleToAdding(names[0], lostHosts: self.hosts.lost)
        case .promote: return learner == nil ? "\(names[0]) is not a learner" : nil
        case .remove, .replace:
            return cluster.replicas.map(\.name) == names
                ? "\(names[0]) is the only voting member" : nil
        case .moveLeader, .defrag: return learner.map { "\($0) is a learner; promote it first" }
        case .backup(Fault.latestBackup): return nil
        case .restore(Fault.latestBackup, _) where !Files.isLink(cluster.latestBackupPath):
            throw FaultNotReady("the timer has not taken a backup yet")
        case .restore(Fault.latestBackup, _) where !self.admin.isOwnedByRun && !self.isForced:
            if let objection = BackupHealth.objectionToLatest(of: cluster) { return objection }
            return try await self.problem(restoring: Fault.latestBackup, in: cluster)
        case .backup(let file):
            return try await self.problem(writing: file, in: cluster)
        case .restore(let file, _):
            _ = try Ternctl.path()
            let path = self.admin.path(ofBackup: file)
            if Files.isDirectory(path) { return "\(path) is a directory" }
            guard Files.isFile(path) else { return "there is no such file" }
            return try await self.problem(restoring: file, in: cluster)
        case .forceNewCluster:
            guard let survivor = cluster[names[0]], survivor.isLearner != true else {
                return "\(names[0]) is a learner; choose a voter"
            }
            if MemberStorage(of: survivor, in: cluster).isDamaged {
                return "\(names[0]) has damaged files; choose another member"
            }
            return Files.isFile("\(survivor.dataDirectory)/member/snap/db")
                ? nil : "\(names[0]) has no data; choose another member"
        case .upgrade where !cluster.hasBuiltInStore, .downgrade where !cluster.hasBuiltInStore:
            return nil
        case .downgrade(nil, nil):
            self.store = cluster.stores.first { $0.kind == .etcd } ?? cluster.stores.first
            return nil
        case .upgrade(_, let kind, let binary), .downgrade(let kind, let binary):
            guard self.store == nil, let member = cluster[names[0]] else { return nil }
            self.store = try await self.admin.findStore(
                kind: kind.flatMap(StoreKind.init),
                binary: binary,
                for: member
            )
            return nil
        case .corrupt, .compact, .oldDisk, .rotateCertificates, .updateMember, .rollingRestart,
            .emptyDisk, .named:
            return nil
        }
    }

    private func problem(
        restoring file: String,
        in cluster: ResolvedCluster
    ) async throws -> String? {
        guard await self.admin.isBackup(file) else {
            return "the file is not a backup, or is corrupt"
        }
        // A run restores only its own backups, and a further reading would count in the restore's time.
        guard !self.admin.isOwnedByRun else { return nil }
        let path = self.admin.path(ofBackup: file)
        return try await cluster.v2Obstacle { try await Ternctl.inspect(path) }
    }

    private func problem(writing file: String, in cluster: ResolvedCluster) async throws -> String?
    {
        let path = self.admin.path(ofBackup: file)
        if Files.isDirectory(path) { return "\(path) is a directory" }
        if case .snapshot(let snapshot, _) = cluster.data,
            (try? await LocalFiles().run("test", [path, "-ef", snapshot])) != nil
        {
            return
                "it would overwrite the snapshot that the cluster started from; choose another file"
        }
        guard let target = try OutputFile.replaceablePath(path) else {
            return "\(path) is not a regular file"
        }
        let comparison = [Files.parent(of: target), "-ef", cluster.snapshotDirectory]
        if cluster.backups != nil, (try? await LocalFiles().run("test", comparison)) != nil {
            return "it would write among the timer's backups; use @latest, or another directory"
        }
        if let size = Files.size(target), size > 0 {
            _ = try Ternctl.path()
            // A member's own database is a whole number of pages. A snapshot ends with a SHA-256 hash.
            guard size % 512 == 32, await self.admin.isBackup(file) else {
                return "\(path) exists, and is not a backup; choose another file"
            }
        }
        return Files.isDirectory(Files.parent(of: path))
            ? nil : "there is no directory \(Files.parent(of: path))"
    }

    /// A host or a directory that would make the operation fail halfway.
    private func obstacleOnHosts(
        of members: [ResolvedMember],
        for kind: FaultKind
    ) async throws -> String? {
        let observation = await self.admin.observation(lostHosts: self.hosts.lost)
        for member in members where !kind.traits.isDisjoint(with: [.discardsData, .changesVersion])
        {
            if observation[member.name]?.isHostReachable == false {
                // The planner decides whether these can do without the host.
                if kind == .remove || kind == .restore { continue }
                let advice = await self.admin.roster.cluster.adviceForLostHosts(in: observation)
                throw ControlError(
                    "cannot \(kind.rawValue) \(member.name): \(member.host) cannot be reached; \(advice)"
                )
            }
            let secrets = ClusterSecrets(await self.admin.roster.cluster)
            if kind.traits.contains(.restartsMembers) || kind.traits.contains(.rejoins),
                let obstacle = secrets.obstacleToStarting(member)
            {
                return obstacle
            }
            if kind.traits.contains(.discardsData),
                let obstacle = try await self.admin.obstacleToDiscarding(
                    member,
                    isRestore: kind.traits.contains(.swapsFiles)
                )
            {
                return obstacle
            }
        }
        return nil
    }

    /// The conditions without which the operation cannot succeed.
    private func checkState(for names: [String], in cluster: ResolvedCluster) async throws {
        if case .restore = self.operation { return }
        if case .forceNewCluster = self.operation { return }
        // Expired certificates keep the lab from seeing the members.
        if case .rotateCertificates = self.operation, cluster.protectsData { return }
        try await self.admin.procedures.requireLeader()
        switch self.operation {
        case .oldDisk:
            try await self.admin.prepareToCorrupt(.any, of: names[0])
            try await self.admin.requireHealth(of: cluster.replicas.map(\.name) + names)
        case .downgrade:
            guard let store = self.store else { return }
            try await self.admin.requireHealth(of: names, ", and a downgrade needs every member")
            try await self.admin.checkUpgrade(
                of: cluster.members,
                to: store,
                downgradedTo: self.admin.downgradeTarget(on: store)
            )
        case .promote, .moveLeader, .defrag, .rotateCertificates, .named:
            try await self.admin.requireHealth(of: names)
        case .corrupt(_, let corruption):
            try await self.checkDamage(to: corruption.file, of: names[0], in: cluster)
        case .emptyDisk: try await self.checkDamage(to: .any, of: names[0], in: cluster)
        case .updateMember where cluster[names[0]]?.formerPeerURL != nil:
            // A running member listens at its new URL only after a restart.
            guard try await self.admin.host.snapshot(of: names[0]).state.hasProcess else { return }
            try await self.admin.requireQuorum(without: names)
        case .upgrade:
            guard let store = self.store else { return }
            let members = names.compactMap { cluster[$0] }
            try await self.admin.checkUpgrade(of: members, to: store)
        default: break
        }
    }

    private func checkDamage(
        to file: CorruptedFile,
        of name: String,
        in cluster: ResolvedCluster
    ) async throws {
        try await self.admin.prepareToCorrupt(file, of: name)
        try await self.admin.requireHealth(
            of: cluster.replicas.map(\.name).filter { $0 != name },
            ", and a damaged \(name) may need all others for its replacement"
        )
    }
}
