import YAMLFiles
import Launchers
import Chaos
import ClusterModel
import Clusters
import EtcdAPI
import EtcdClient
import Faults
import FoundationEssentials
import Glibc
import Platform

extension ClusterAdmin {
    /// The path of a backup file; a relative one is in the cluster's or the run's directory.
    func path(ofBackup file: String) -> String {
        if file == Fault.latestBackup { return self.clients.access.cluster.latestBackupPath }
        return file.hasPrefix("/") ? file : "\(self.roster.directory.path)/\(file)"
    }

    /// Saves a member's snapshot, normally the leader's.
    ///
    /// An existing file is replaced only by a complete one.
    func backUp(to file: String) async throws -> ProbeResult {
        if file == Fault.latestBackup {
            let cluster = await self.roster.running
            let (name, output) = try await BackupTimer.backUp(cluster)
            let lines = output.split(separator: "\n").joined(separator: "; ")
            let loss =
                BackupHealth(local: cluster).hasKeyLoss
                ? ", which lacks most earlier keys: \(lines)" : ""
            let omission = try await self.latestOmitsV2Data(cluster) ? ClusterAccess.v2Omission : ""
            return .result("cluster", "has the verified backup \(name)\(omission)\(loss)")
        }
        guard let path = try OutputFile.replaceablePath(self.path(ofBackup: file)) else {
            throw ControlError("\(file) is not a regular file", exitCode: 64)
        }
        let partial = "\(path).\(getpid()).part"
        defer { try? Files.remove(partial) }
        let (source, size, revision) = try await self.retry("save a snapshot") {
            let source = try await self.backupSource()
            let client = self.clients.client(of: source.member)
            let revision = try await Self.read(through: client)
            await self.roster.show("saving the snapshot of \(source.member.name)")
            try await client.saveSnapshot(to: partial, within: self.copyLimit)
            return (source, Files.size(partial) ?? 0, revision)
        }
        let omission = source.omitsV2Data ? ClusterAccess.v2Omission : ""
        let note = Files.exists(path) ? ", which replaced the old file" : ""
        try LocalFiles().move(partial, to: path)
        if self.isOwnedByRun { await self.roster.noteBackup(file, after: revision) }
        return .result(
            source.member.name,
            "sent a snapshot of \(Quantity.text(ofBytes: size))\(note)\(omission)",
            passed: size > 0
        )
    }

    /// The leader, unless its snapshot would omit data of API v2 that another member's has.
    private func backupSource() async throws -> (member: ResolvedMember, omitsV2Data: Bool) {
        let leader = try await self.leader().member
        let (access, cluster) = (self.clients.access, await self.roster.cluster)
        guard await access.omitsV2Data(leader, in: cluster) else { return (leader, false) }
        for member in cluster.terndVoters {
            guard await access.backsUpV2Data(member) != nil,
                (try? await Self.read(through: self.clients.client(of: member))) != nil
            else { continue }
            return (member, false)
        }
        return (leader, true)
    }

    /// Whether the timer's newest backup may lack data of API v2, since any member may have sent it.
    private func latestOmitsV2Data(_ cluster: ResolvedCluster) async throws -> Bool {
        guard let leader = try? await self.leader().member else { return false }
        let access = self.clients.access
        var mayHaveData = await access.backsUpV2Data(leader) == true
        if !mayHaveData { mayHaveData = await access.omitsV2Data(leader, in: cluster) }
        guard mayHaveData else { return false }
        return try !Ternctl.showsV2Data(await Ternctl.inspect(cluster.latestBackupPath))
    }

    /// Restores a backup beside each member's directories, which verifies it while the members still run.
    ///
    /// The new token gives the cluster new IDs, so that no old member could join it.
    func stageRestore(from file: String, bump: Int64, without dropped: [String]) async throws {
        var cluster = await self.roster.cluster
        cluster.members.removeAll { dropped.contains($0.name) }
        let shared =
            [self.path(ofBackup: file)] + [
                "--initial-cluster-token", "\(cluster.token)-\(UInt64.random(in: .min ... .max))",
            ]
            + (bump > 0 ? ["--bump-revision", "\(bump)", "--mark-compacted"] : [])
        try await self.roster.update { $0.pendingOperation?.isSuperseded = true }
        try await self.discardStaged(of: cluster)
        do {
            for member in cluster.members { try await self.stage(member, of: cluster, shared) }
        } catch {
            // The failure may be the loss of a host.
            try? await self.discardStaged(of: cluster)
            let reason = (error as? ClustersError)?.reason ?? "\(error)"
            throw ControlError("cannot restore \(file), and no member was stopped: \(reason)")
        }
    }

    /// Restores one member's directories on this machine, and sends them to its host if that is another.
    private func stage(
        _ member: ResolvedMember,
        of cluster: ResolvedCluster,
        _ shared: [String]
    ) async throws {
        let scratch = "\(self.roster.directory.runtimePath)/restore"
        defer { try? Files.remove(scratch) }
        var staged: [String] = []
        for path in cluster.storage(of: member) {
            staged.append(try await self.swap(of: path, on: member).staging)
        }
        let local = member.isLocal ? staged : staged.indices.map { "\(scratch)/\($0)" }
        await self.roster.show("restoring the files of \(member.name)")
        try await Ternctl.restore(shared, as: member, of: cluster, into: local)
        for (directory, path) in zip(local, staged) {
            try await self.host.files(of: member).receive(
                directory,
                at: path,
                owner: cluster.systemd.owner
            )
        }
    }

    func isBackup(_ file: String) async -> Bool {
        (try? await self.revision(ofBackup: file)) != nil
    }

    /// The store revision in a backup.
    func revision(ofBackup file: String) async throws -> Int64 {
        struct Status: Decodable {
            var revision: Int64
        }
        // The lab has no floor for a backup of the timer, but an inspection includes the compacted revision.
        let command = file == Fault.latestBackup ? "inspect" : "status"
        let arguments = [
            "util", "snapshot", command, self.path(ofBackup: file), "--write-out", "json",
        ]
        let output = try await LocalFiles().run(Ternctl.path(), arguments)
        // The status gives the newest revision of a key. An empty store has none, and a compaction may have
        // discarded a deletion at the store's revision.
        let floor = await self.roster.revisionsAtBackup[file] ?? 1
        return max(floor, try JSONDecoder().decode(Status.self, from: Data(output.utf8)).revision)
    }

    /// Stops all members, moves the staged directories into place, and starts the members as voters.
    func restore(_ pending: PendingOperation, bump: Int64) async throws -> [ProbeResult] {
        guard pending.isSuperseded == nil else {
            throw ControlError(
                "a later restore has deleted the files of \(pending.fault); restore again"
            )
        }
        for name in pending.members { await self.injector.claim(name, for: self.faultID) }
        for name in pending.members { try await self.destroy(name) }
        if await self.roster.cluster.defersWriteInterception == true {
            await self.injector.interceptWrites(of: pending.members)
        }
        // All directories are replaced before any member starts, so a second pass loses nothing.
        var asides: [String: String] = [:]
        for (path, member, _) in try await self.directories() {
            let swap = try await self.swap(of: path, on: member)
            guard try await swap.isStaged() else { continue }
            let aside = try await self.discard(path, of: member)
            if path == member.dataDirectory { asides[member.name] = aside }
            try await swap.moveIn()
        }
        // The data may be on another disk now.
        for member in await self.roster.cluster.members {
            try await self.installer(of: member)?.mark([member])
        }
        let learners = await self.roster.cluster.members.filter { $0.isLearner == true }.map(\.name)
        try await self.roster.update { cluster in
            (cluster.defersWriteInterception, cluster.rebuildsWithout) = (nil, nil)
            for name in pending.members {
                cluster.change(name) {
                    ($0.isLearner, $0.isUnlisted, $0.formerPeerURL) = (nil, nil, nil)
                }
            }
        }
        // etcd holds a request until it has reached the Raft index in the request's token.
        await self.clients.reconnect()
        self.roster.observer.reset()
        let revision = pending.backupRevision ?? 1
        if case .restore(let file, _) = pending.fault.operation {
            var event = SupervisorEvent.Restore(
                time: MonotonicClock.now(),
                file: file,
                revision: revision,
                bump: bump
            )
            if file == Fault.latestBackup {
                event.backupTime = await self.roster.backupTimer.latestTime
            }
            self.roster.announce(.restore(event))
        }
        for name in pending.members { try await self.injector.start(name) }
        var results: [ProbeResult] = []
        var hadUsers = true
        for member in await self.roster.cluster.members {
            let status = try await self.startAndCatchUp(member) {
                while try await !self.logIn(at: member) { hadUsers = false }
            }
            guard status.header?.clusterID != pending.formerID else {
                throw ControlError("\(member.name) still has its old data; run the restore again")
            }
            let current = status.header?.revision ?? 0
            let size = Int(status.dbSize)
            let overQuota =
                "; its \(Quantity.text(ofBytes: size)) exceed its quota of \(Quantity.text(ofBytes: member.quota)), which stops all writes"
            let hasAlarm = status.errors.contains { $0.contains("NOSPACE") }
            let alarm =
                "; the backup has the alarm NOSPACE, which stops all writes until you \(self.clients.access.cluster.quotaAdvice)"
            let detail =
                "serves the restored data, at revision \(current)"
                + (size >= member.quota ? overQuota : "") + (hasAlarm ? alarm : "")
                + (learners.contains(member.name) ? ", as a voter" : "")
                + (asides[member.name].map { "; its old data is in \($0)" } ?? "")
            results.append(.result(member.name, detail, passed: current >= revision + bump))
        }
        let cluster = await self.roster.cluster
        if cluster.backups != nil, cluster.protectsData {
            let detail =
                "no longer rotates the earlier backups in \(cluster.snapshotDirectory); delete them when you have checked the data"
            results.append(.result("the timer", detail))
        }
        guard !hadUsers else { return results }
        return results + [.result("root", "was created, and authentication enabled again")]
    }

    /// Reads through a restored member; false if it had to enable authentication, which the backup lacked.
    private func logIn(at member: ResolvedMember) async throws -> Bool {
        let client = self.clients.client(of: member)
        // With a password, the first request after authentication is enabled lacks a token.
        let refusals: [EtcdError?] =
            self.clients.access.root == nil ? [.userEmpty, .permissionDenied] : [.authFailed]
        do {
            try await Self.read(through: client)
            guard let root = self.clients.access.root else { return true }
            return try await RootUser.establish(root, through: client)
        } catch let error as EtcdClientError where refusals.contains(error.etcdError) {
            throw ControlError(
                "the backup was restored, but it has users and the lab has no password for them;"
                    + " give ternctl --user to reach the data, or restore another backup"
            )
        }
    }

    func hasStagedDirectories(for pending: PendingOperation) async -> Bool {
        guard pending.fault.kind == .restore else { return false }
        if pending.isSuperseded != nil { return true }
        for (path, member, _) in (try? await self.directories()) ?? [] {
            let isStaged = try? await self.swap(of: path, on: member).isStaged()
            // A host that does not answer may have one.
            if isStaged ?? true { return true }
        }
        return false
    }

    private func discardStaged(of cluster: ResolvedCluster) async throws {
        for (path, member, files) in try await self.directories() where cluster[member.name] != nil
        {
            try await files.remove(self.swap(of: path, on: member).staging)
        }
    }
}

extension EtcdClient {
    /// Saves a snapshot to a file that only this user can read.
    func saveSnapshot(to path: String, within limit: Duration) async throws {
        try Files.writeAtomically([], to: path, mode: 0o600)
        let descriptor = try Files.openForAppending(path)
        defer { Files.close(descriptor) }
        for try await chunk in try await self.snapshot(timeout: limit) {
            try Files.write(chunk.blob, to: descriptor, path: path)
        }
        guard fsync(descriptor) == 0 else { throw PlatformError("syncing", path) }
    }
}
