import ClusterModel
import Clusters
import Faults
import LabPlatform
import Launchers
import Planning
import Platform
package import Supervision

/// Takes a cluster down, whatever state it is in.
package struct ClusterDown: Sendable {
    package struct Result: Encodable, Hashable, Sendable {
        private enum CodingKeys: CodingKey {
            case name, removed, kept, unfinishedOperation
        }

        enum Verb: String {
            case stopped, deleted, removed
        }

        package var name: String
        /// What was stopped, deleted or removed, one phrase each; empty when there was nothing left to do.
        package private(set) var removed: [String] = []
        /// The same phrases, each after its verb.
        private(set) var actions: [String] = []
        /// What was kept, one phrase each.
        package var kept: [String] = []
        /// The operation that the next `tern up` resumes.
        package var unfinishedOperation: String?

        /// Whether the cluster can be started again.
        var hasData = true
        /// Whether it is a local cluster that was never installed.
        var isDisposable = true

        init(name: String) {
            self.name = name
        }

        mutating func add(_ verb: Verb, _ phrases: [String]) {
            self.removed += phrases
            self.actions += phrases.map { "\(verb.rawValue) \($0)" }
        }
    }

    static let lostHostAdvice = "retry later, or add --force to leave its member as it is"

    let directory: ClusterDirectory
    private let catalog: ClusterCatalog
    private let isForced: Bool
    /// Whether the user has agreed that the timer's backups go with the data.
    package var mayDeleteBackups = false

    /// With `isForced`, hosts that cannot be reached are left as they are.
    package init(
        _ directory: ClusterDirectory,
        catalog: ClusterCatalog = ClusterCatalog(),
        isForced: Bool = false
    ) {
        self.isForced = isForced
        self.directory = directory
        self.catalog = catalog
    }

    /// Whether the timer's backups outlast the data: the user has not agreed, or chose their directory.
    package var keepsBackups: Bool {
        guard let cluster = try? self.directory.cluster(), cluster.backsUpLocally else {
            return false
        }
        let paths = [cluster.backupDirectory, cluster.snapshotDirectory]
        let hasBackups = (try? Files.list(cluster.snapshotDirectory).isEmpty) == false
        return hasBackups && !self.mayDeleteBackups || !self.catalog.owns(self.directory)
            || paths.contains(where: Files.isLink)
    }

    /// Ends the supervisor and all it owns; with `deletesData` removes data, logs and definition too.
    ///
    /// Does what is still to be done after a crash, or a part of it done before, and nothing when
    /// nothing is. Throws, and deletes nothing, while any process uses a member's data or WAL.
    package func run(
        deletesData: Bool,
        keepsLogs: Bool = false,
        isOrderly: Bool = true
    ) async throws -> Result {
        let cluster = try? self.directory.cluster()
        let name = cluster?.name ?? self.directory.path.split(separator: "/").last.map(String.init)
        var result = Result(name: name ?? "")
        result.hasData = !deletesData
        result.isDisposable = !(cluster?.protectsData ?? false)
        if deletesData { try cluster?.checkDataIsDeletable() }
        // A supervisor removes its units, unless it was killed or could not reach a host.
        let mayHaveUnits =
            cluster?.isInstalled == true
            ? deletesData
            : self.directory.supervision() != .none || Files.exists(self.directory.cleanupPath)
        let units = try await self.units(
            of: cluster,
            ifNeeded: mayHaveUnits || deletesData,
            advice: Self.lostHostAdvice,
            &result
        )
        if self.directory.isInstalled { try await self.stopInstalled(&result) }
        let supervision = self.directory.supervision()
        switch supervision {
        case .running(let record):
            // A leader that cannot reach its successor may take its whole stop timeout.
            try await self.end(record, isOrderly && units?.skippedHosts.isEmpty != false, &result)
        case .stale(let record):
            let survivors = try self.directory.cleanUpAfterDeath(of: record)
            result.add(.stopped, survivors.map { "member \($0), left running by its supervisor" })
            result.add(
                .removed,
                ["stale state of a killed supervisor (pid \(record.supervisor.pid))"]
            )
        case .none:
            break
        }
        if let units, mayHaveUnits {
            try Files.writeAtomically([], to: self.directory.cleanupPath)
            result.add(.removed, try await units.remove())
            if units.skippedHosts.isEmpty { try Files.remove(self.directory.cleanupPath) }
        }
        if let cluster, cluster.usesSystemd, !deletesData {
            result.kept += InstalledUnits(cluster).remains
        }
        if deletesData {
            // Members that were just killed hold their files until they have ended.
            let patience = Duration.seconds(result.removed.isEmpty ? 0 : 2)
            try await self.checkIsUnused(cluster, named: result.name, within: patience)
            if let (deleted, kept) = try await units?.deleteFiles() {
                result.add(.deleted, deleted)
                result.kept += kept + (units?.formerUnitBlocks ?? [])
            }
            try await self.deleteData(cluster, keepsLogs: keepsLogs, &result)
        } else if Files.exists(self.directory.dataPath) {
            result.kept.append("data and logs in \(self.directory.path)")
        }
        // The record is read again, because the operation may have ended in the meantime.
        result.unfinishedOperation =
            (try? self.directory.cluster())?.pendingOperation?.fault.description
        return result
    }

    /// The units of a cluster under systemd, after a check that their hosts can be reached.
    func units(
        of cluster: ResolvedCluster?,
        ifNeeded isNeeded: Bool,
        advice: String,
        _ result: inout Result
    ) async throws -> InstalledUnits? {
        guard let cluster, cluster.usesSystemd, isNeeded else { return nil }
        var units = InstalledUnits(cluster)
        let lost = try await units.skipLostHosts(isForced: self.isForced)
        guard lost.isEmpty else {
            throw ControlError(
                "cannot reach \(lost.joined(separator: ", ")), so nothing was changed; \(advice)"
            )
        }
        result.kept += units.skippedHosts.map { "everything on \($0), which cannot be reached" }
        return units
    }

    private func stopInstalled(_ result: inout Result) async throws {
        let client = try await self.directory.runningClient()
        let units = try await UnitStatus(of: self.directory, isBrief: false)
        try await client.noteLostHosts(of: units)
        // A full quota cannot be healed while members are down. The next start heals it.
        do { try await client.send(.heal(id: nil)) } catch let error as ControlError {
            if !Files.exists(self.directory.quotaAlarmPath) { throw error }
        }
        result.kept += try await client.status().members.filter { $0.process.hostProblem != nil }
            .map { "\($0.process.member), whose host cannot be reached" }
        let steps = try await ProcessControl(directory: self.directory, units: units).reach(
            .stopAll
        )
        for case .stop(let names) in steps { result.add(.stopped, names.map { "member \($0)" }) }
        for host in units.hosts where !host.isLost {
            try await host.installer.stopUnits()
            guard let backups = host.backups, backups.isTimerRunning else { continue }
            result.add(.stopped, ["backup timer on \(host.installer.shell.name)"])
        }
    }

    /// Removes an installed cluster's units and keeps its data; a cluster with its own units is only forgotten.
    package func uninstall() async throws -> Result {
        var cluster = try self.installedCluster()
        var result = Result(name: cluster.name)
        let units = try await self.units(
            of: cluster,
            ifNeeded: !cluster.hasForeignUnits,
            advice: cluster.sshAdvice,
            &result
        )
        try await self.directory.detachSupervisor()
        guard !cluster.hasForeignUnits else {
            try await self.deleteData(nil, keepsLogs: false, &result)
            try self.catalog.unregister(cluster.name, at: self.directory)
            result.kept.append("its units and data, untouched")
            return result
        }
        let hosts = try await HostComparison.all(of: cluster, isBrief: true)
        try self.directory.noteService(on: hosts)
        try await UnsupervisedStop(of: cluster, on: hosts).run(in: self.directory)
        result.add(.removed, try await units?.remove() ?? [])
        cluster.isInstalled = nil
        cluster.wasInstalled = true
        try await self.directory.publish(cluster)
        try Files.remove(self.directory.consentPath)
        result.kept += cluster.localMembers
            .filter { !$0.dataDirectory.hasPrefix("\(self.directory.path)/") }
            .map { "data of \($0.name) in \($0.dataDirectory)" }
        result.kept += InstalledUnits(cluster).remains + ["its state in \(self.directory.path)"]
        return result
    }

    func installedCluster() throws -> ResolvedCluster {
        guard let cluster = try self.directory.cluster(), cluster.isInstalled == true else {
            throw ControlError("cluster \(self.directory.name) is not installed", exitCode: 64)
        }
        try self.directory.checkIsNotBetweenUnits()
        return cluster
    }

    /// Returns the members to the units from which they were taken over, and forgets the cluster.
    package func handBack(progress: @escaping @Sendable (String) -> Void) async throws -> Result {
        let (cluster, handOver, lost) = try await self.checkedHandBack(progress: progress)
        try await self.directory.detachSupervisor()
        try await handOver.toFormerUnits()
        var result = Result(name: cluster.name)
        let reached = try cluster.hosts().map(\.shell.name).filter { !lost.contains($0) }
        result.add(.removed, reached.map { "units on \($0)" })
        result.kept += lost.map { "everything on \($0), which cannot be reached" }
        try await self.deleteData(nil, keepsLogs: false, &result)
        try self.catalog.unregister(cluster.name, at: self.directory)
        result.kept.append("its data, under its former units")
        return result
    }

    func checkedHandBack(
        progress: @escaping @Sendable (String) -> Void
    ) async throws -> (ResolvedCluster, UnitHandOver, lostHosts: [String]) {
        guard let cluster = try self.directory.cluster(), cluster.keepsRecord else {
            throw ControlError("cluster \(self.directory.name) is not installed", exitCode: 64)
        }
        let refusal = "cannot hand cluster \(cluster.name) back"
        if let obstacle = cluster.obstacleToHandingBack {
            throw ControlError("\(refusal): \(obstacle)", exitCode: 64)
        }
        if let pending = cluster.pendingOperation {
            throw ControlError(
                "\(refusal): \(pending.fault) is unfinished; complete it with tern up \(cluster.name)"
            )
        }
        let units = try await UnitStatus(of: self.directory, isBrief: false)
        if let name = units.membersWithoutData.first {
            throw ControlError(
                "\(refusal): the data of \(name) is missing, and its former unit would start it empty; mount its"
                    + " disk, or run tern up \(cluster.name)"
            )
        }
        let lost = units.hosts.lostHosts
        guard lost.isEmpty || self.isForced else {
            throw ControlError(
                "\(refusal): \(lost.joined(separator: ", ")) cannot be reached; retry when ssh works again, or add"
                    + " --force to leave that host as it is, which may interrupt the service"
            )
        }
        var handOver = try UnitHandOver(of: cluster, in: self.directory, progress: progress)
        if self.isForced { handOver.force(without: lost) }
        return (cluster, handOver, lost)
    }

    private func end(
        _ record: SupervisorRecord,
        _ isOrderly: Bool,
        _ result: inout Result
    ) async throws {
        _ = try? await self.directory.client.send(.down(isOrderly: isOrderly))
        // It has answered, or hung up, or never answered: whatever it was, it ends now.
        if await !self.hasEnded(record.supervisor, within: .seconds(2)) {
            ProcessTable.kill(record.supervisor)
            guard await self.hasEnded(record.supervisor, within: .seconds(5)) else {
                throw ControlError(
                    "the supervisor of \(record.cluster) (pid \(record.supervisor.pid)) did not exit"
                )
            }
            try self.directory.cleanUpAfterDeath(of: record)
        }
        for (member, process) in record.members.sorted(by: { $0.key < $1.key }) {
            let isDependency =
                (try? self.directory.cluster())?.serviceNames.contains(member) ?? false
            result.add(
                .stopped,
                ["\(isDependency ? "service" : "member") \(member) (pid \(process.pid))"]
            )
        }
        result.add(.stopped, ["supervisor (pid \(record.supervisor.pid))"])
    }

    private func hasEnded(_ process: ProcessIdentity, within limit: Duration) async -> Bool {
        await pollUntil(within: limit, every: .milliseconds(5)) { !process.isAlive }
    }

    private func checkIsUnused(
        _ cluster: ResolvedCluster?,
        named name: String,
        within limit: Duration
    ) async throws {
        let own = self.catalog.owns(self.directory) ? [self.directory.dataPath] : []
        let deadline = ContinuousClock.now + limit
        while let use = try DirectoryUse.first(among: (cluster?.localStorage ?? []) + own) {
            guard ContinuousClock.now < deadline else {
                throw ControlError(
                    "cannot delete cluster \(name): \(use). Nothing was deleted. Stop that process,"
                        + " then run tern down \(name) -v again."
                )
            }
            try await Task.sleep(for: .milliseconds(50))
        }
    }

    private func deleteData(
        _ cluster: ResolvedCluster?,
        keepsLogs: Bool,
        _ result: inout Result
    ) async throws {
        if let cluster { try await self.deleteStorage(of: cluster, &result) }
        // Where a cluster's file put its state elsewhere, the catalog has a link.
        let path = self.directory.path
        let home = Files.isLink(path) ? try Files.destination(ofLink: path) : path
        try self.deleteState(in: ClusterDirectory(path: home), keepsLogs: keepsLogs, &result)
        if home != path { try Files.remove(path) }
        if let cluster { try self.catalog.unregister(cluster.name, at: self.directory) }
    }

    private func deleteStorage(of cluster: ResolvedCluster, _ result: inout Result) async throws {
        for member in cluster.localMembers {
            var hadData = false
            for directory in cluster.storeDirectories(of: member) {
                try Files.remove(ResolvedCluster.staged(directory.path))
                if try await directory.delete(on: LocalFiles()) { hadData = true }
            }
            if hadData { result.add(.deleted, ["data of \(member.name)"]) }
        }
        for name in cluster.serviceNames {
            let directory = StoreDirectory(
                withOwnDirectory: cluster.dataDirectory(ofNew: name, isLocal: true)
            )
            if try await directory.delete(on: LocalFiles()) {
                result.add(.deleted, ["data of \(name)"])
            }
        }
        if let shared = cluster.systemDirectory { try Files.remove(shared) }
        try self.deleteBackups(of: cluster, &result)
        // The catalog's own data directory is deleted whole.
        let isOwn = self.catalog.owns(self.directory)
        for path in cluster.localStorage
        where !(isOwn && path.hasPrefix("\(self.directory.dataPath)/"))
            && (try? Files.list(path).isEmpty) == false
        {
            result.kept.append("other files in \(path)")
        }
    }

    private func deleteBackups(of cluster: ResolvedCluster, _ result: inout Result) throws {
        let path = cluster.backupDirectory
        guard cluster.backsUpLocally, Files.exists(path) else { return }
        if cluster.backups == nil {
            result.kept.append("backups of an earlier timer in \(path)")
        } else if self.keepsBackups {
            // The next cluster must not take these backups for its own.
            try Files.remove(cluster.backupSeriesPath)
            try Files.remove(cluster.backupMetricsPath)
            if Files.isLink(cluster.latestBackupPath) { try Files.remove(cluster.latestBackupPath) }
            result.kept.append("backups in \(path)")
        } else {
            try Files.remove(path)
            result.add(.deleted, ["backups in \(path)"])
        }
    }

    /// Names the data that operations have moved aside, which only the user deletes; false if there is none.
    private func keepOldData(in path: String, _ result: inout Result) throws -> Bool {
        let old = try Files.list(path).filter { $0.contains(/\.old-\d+$/) }
        result.kept += old.map { "old data in \(path)/\($0)" }
        return !old.isEmpty
    }

    /// Deletes what the lab made in a directory, in which there may be other things, too.
    private func deleteState(
        in directory: ClusterDirectory,
        keepsLogs: Bool,
        _ result: inout Result
    ) throws {
        guard Files.exists(directory.path) else { return }
        let cluster = try? directory.cluster()
        let members =
            cluster.map { ($0.members + $0.original.members).map(\.name) + $0.serviceNames }
            ?? []
        for part in directory.parts where !keepsLogs || !directory.logs.contains(part) {
            if part == directory.secretsPath, !self.catalog.owns(directory), let cluster,
                cluster.tls ?? cluster.users == nil
            {
                continue
            }
            if part == directory.dataPath, try self.keepOldData(in: part, &result) { continue }
            try self.catalog.owns(directory)
                ? Files.remove(part) : directory.removeOwn(part, members: members)
        }
        if keepsLogs, !self.catalog.owns(directory), directory.logs.contains(where: Files.exists) {
            try Files.writeAtomically(
                members.joined(separator: "\n").utf8,
                to: directory.failurePath
            )
        }
        guard try Files.list(directory.path).isEmpty else { return }
        try Files.remove(directory.path)
        result.add(.deleted, ["directory \(directory.path)"])
    }
}

extension ResolvedCluster {
    func checkDataIsDeletable() throws {
        guard self.hasForeignUnits else { return }
        throw ControlError(
            "the lab does not delete the data of units that it did not render; forget the cluster"
                + " with tern units uninstall \(self.name)",
            exitCode: 64
        )
    }
}

extension ClusterCatalog {
    package func installedNames() throws -> [String] {
        try self.names().filter { self.directory(of: $0).isInstalled }
    }

    /// What `tern down` means: to end nothing is no error, so that it may be done again.
    package func meantByDown(
        _ name: String?,
        all: Bool = false,
        deletesData: Bool
    ) throws -> [ClusterDirectory] {
        let known = try self.names()
        let deletable = deletesData ? known + (try self.failures()) : known
        if all { return deletable.map { self.directory(of: $0) }.filter { !$0.isInstalled } }
        if let name {
            let isKnown = deletable.contains(name) || !Files.exists(self.root)
            return [isKnown ? self.directory(of: name) : try self.find(name)]
        }
        let left = known.filter {
            self.directory(of: $0).supervision() != .none || self.directory(of: $0).isInstalled
        }
        if left.isEmpty, !deletesData || known.isEmpty { return [] }
        let candidates = left.isEmpty ? Candidates.any : .supervised
        let directory = try self.find(nil, among: candidates, advice: "tern down NAME, or --all")
        // Scripts run a bare tern down to clean up, and others may depend on an installed cluster.
        guard !directory.isInstalled else {
            throw ControlError(
                "cluster \(directory.name) is installed; to stop it, name it: tern down \(directory.name)",
                exitCode: 64
            )
        }
        return [directory]
    }
}
