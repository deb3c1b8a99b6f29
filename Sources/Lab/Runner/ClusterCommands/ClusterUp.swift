import Launchers
import Diagnostics
import Basics
import ClusterModel
import Clusters
import Disks
import Faults
import Platform
package import Supervision

/// Brings a cluster up, or finds that it is.
package struct ClusterUp: Sendable {
    package struct Result: Codable, Hashable, Sendable {
        package var status: ClusterStatus
        package var wasUp: Bool
        /// How long it took until every member answered a linearizable read, in milliseconds.
        package var milliseconds: Double
    }

    /// What to do when the time is over.
    private static let advice = "; use --timeout to wait longer"

    var request: UpRequest
    private let timeout: Duration
    let catalog: ClusterCatalog
    let progress: @Sendable (String) -> Void

    /// An attempt to bring up what was asked for, reporting each step.
    package init(
        _ request: UpRequest,
        timeout: Duration = ClusterReadiness.usualLimit,
        catalog: ClusterCatalog = ClusterCatalog(),
        progress: @escaping @Sendable (String) -> Void = { _ in }
    ) {
        self.request = request
        self.timeout = timeout
        self.catalog = catalog
        self.progress = progress
    }

    /// Returns when a linearizable read has succeeded through every member; in a cluster that was up,
    /// through every one that no fault keeps from serving.
    ///
    /// Throws one sentence otherwise, and then leaves nothing behind but what was there before and the
    /// logs, which may say why; a cluster whose members had data stays as it is.
    package func run() async throws -> Result {
        let directory = try self.request.directory(in: self.catalog)
        try self.request.checkIsUnclaimed(directory)
        let described = self.request.describedCluster(in: directory)
        let begun = ContinuousClock.now
        return try await self.catalog.withLock(
            on: directory,
            describedAs: described,
            progress: self.progress
        ) {
            var up = self
            // The hosts may have had a record of which this machine knew nothing.
            if let cluster = try? directory.cluster(), cluster.keepsRecord {
                try self.catalog.register(cluster.name, at: directory)
                try up.request.choose(nil, in: self.catalog)
            }
            if let name = try await self.takeOver(in: directory).run(for: up.request) {
                up.request = up.request.forKnownCluster(name)
            }
            return try await up.run(in: directory, since: begun)
        }
    }

    func takeOver(in directory: ClusterDirectory) -> TakeOver {
        TakeOver(
            in: directory,
            catalog: self.catalog,
            timeout: self.timeout,
            progress: self.progress
        )
    }

    private func run(
        in directory: ClusterDirectory,
        since begun: ContinuousClock.Instant
    ) async throws -> Result {
        if self.request.installs {
            try await directory.awaitStartingSupervisor()
            try self.checkCanDetach(from: directory)
            try await directory.detachSupervisor()
        } else {
            try self.request.checkIsUpAsAsked(in: directory, of: self.catalog)
        }
        if directory.isSupervised || directory.isInstalled && !self.request.installs {
            guard self.request.owner == nil else {
                throw ControlError(
                    "cluster \(directory.name) is already up, and cannot get an owner; stop it first with tern down \(directory.name), or choose another --name",
                    exitCode: 64
                )
            }
            if self.request.allowsDiskFaults == true,
                try directory.cluster()?.diskInterception != .writes
            {
                throw ControlError(
                    "cluster \(directory.name) is already up without --disk-faults; stop it first with tern down \(directory.name)",
                    exitCode: 64
                )
            }
            var before = try await directory.runningClient().status()
            // A supervisor reads the password only at its start.
            if directory.isInstalled,
                before.members.contains(where: { ClusterText.refusal(by: $0) != nil })
            {
                try await directory.detachSupervisor()
                before = try await directory.runningClient().status()
            }
            let wasUp = before.members.allSatisfy(\.process.state.hasProcess)
            try await self.resumeOperation(of: directory.cluster(), in: directory)
            try await self.convergence(of: directory).run()
            let status = try await directory.fullStatus()
            return Self.result(status, wasUp: wasUp || !directory.isInstalled, since: begun)
        }
        let status = try await self.start(in: directory)
        return Self.result(status, wasUp: false, since: begun)
    }

    /// Starts a cluster that has no supervisor, and cleans up after a failure.
    private func start(in directory: ClusterDirectory) async throws -> ClusterStatus {
        if case .stale(let record) = directory.supervision() {
            self.progress(
                "cleaning up after a killed supervisor (pid \(record.supervisor.pid))"
            )
            try directory.cleanUpAfterDeath(of: record)
        }
        if !self.catalog.owns(directory) { try directory.checkIsOwn() }
        var hadData = Files.exists(directory.clusterPath)
        // What an attempt before this one left to be read would be taken for this one's.
        if !hadData {
            for path in directory.logs {
                try self.catalog.owns(directory) ? Files.remove(path) : directory.removeOwn(path)
            }
        }
        // Rendered units write data here without a record of the cluster.
        hadData = hadData || self.catalog.owns(directory) && Files.exists(directory.dataPath)
        hadData = hadData || Files.exists(directory.secretsPath)
        // An earlier failure may have left an empty directory.
        var needsUndo =
            (try? Files.list(directory.path).isEmpty) == true && self.catalog.owns(directory)
        do {
            let previous = try directory.cluster()
            let hasRealData = previous?.protectsData ?? false
            var (cluster, reservation) = try self.request.resolve(
                previous: previous,
                in: directory
            )
            defer { withExtendedLifetime(reservation) {} }
            // Somebody may have put a backup where the members of a new cluster look for their data.
            hadData = hadData || cluster.localStorage.contains(where: Files.exists)
            hadData = hadData || cluster.localBackupStorage.contains(where: Files.exists)
            let units = try await self.examine(&cluster, after: previous)
            hadData = hadData || units.contains { $0.occupiedPath != nil }
            if units.contains(where: \.isActive) {
                // Members that were running before keep running after a failure.
                needsUndo = false
            } else {
                try cluster.checkPortsAreFree(self.request.portOrigin)
                // The advice of a failure, such as tern replace, needs the cluster to be up.
                needsUndo = !(hasRealData && cluster.usesSystemd)
            }
            cluster = try await self.checkedChange(
                from: previous,
                to: cluster,
                in: directory,
                units
            )
            try await self.launch(cluster, in: directory, reservation, units)
            return try await directory.fullStatus()
        } catch {
            if needsUndo {
                await self.undo(directory, hadData: hadData, keepsLogs: !Task.isCancelled)
            }
            throw error
        }
    }

    /// Completes a cluster with what its hosts have, and throws if it cannot run there.
    func examine(
        _ cluster: inout ResolvedCluster,
        after previous: ResolvedCluster?
    ) async throws -> [HostSurvey.Unit] {
        try cluster.checkIsLaunchable()
        if self.request.installs { cluster.backupProgram = StoreBinary.ternctl }
        try cluster.interceptDisks(asTold: self.request.allowsDiskFaults)
        let units = try await self.survey(&cluster, hasRealData: previous?.protectsData ?? false)
        try cluster.checkOwnership(of: units, recorded: previous)
        try await cluster.checkNewWALDirectories()
        if self.request.installs { try await InstalledUnits(cluster).checkMembersCanEnter() }
        try cluster.checkStorageIsUnshared(in: self.catalog)
        return units
    }

    /// Throws if units are installed already, and this machine lacks their state or their secrets.
    func checkHosts(
        of described: ResolvedCluster,
        after previous: ResolvedCluster?,
        _ units: [HostSurvey.Unit]
    ) async throws {
        guard described.keepsRecord, units.contains(where: \.isInstalled) else { return }
        if previous == nil, let problem = try await HostComparison.all(of: described).outdatedState
        {
            throw ControlError(problem)
        }
        try await described.installers().filter { !$0.isFormer }.fetchSecrets()
        let hadTLS = previous.map { $0.tls != nil } ?? true
        if described.tls != nil, hadTLS {
            try self.request.installation.checkAuthorityIsKnown(of: described)
        }
        if described.users != nil, previous == nil || previous?.users != nil {
            try ClusterSecrets(described).requirePassword()
        }
    }

    /// The cluster to launch, after the checks of what its hosts have already.
    private func checkedChange(
        from previous: ResolvedCluster?,
        to described: ResolvedCluster,
        in directory: ClusterDirectory,
        _ units: [HostSurvey.Unit]
    ) async throws -> ResolvedCluster {
        let options = self.request.installation
        try await self.checkHosts(of: described, after: previous, units)
        guard let previous, let change = FileChange(ofLasting: previous, to: described) else {
            return try await options.securing(described, after: nil)
        }
        try await change.check()
        try await self.checkCanCertify(change, units)
        var cluster = try await PeerChange(directory: directory, progress: self.progress)
            .planned(from: previous, to: change.new, consent: options.consent)
        cluster = try await options.securing(cluster, after: previous)
        try ClusterSecrets(cluster).prepare()
        // Whoever completes this change must find the CAs that the record names.
        for installer in try cluster.installers()
        where cluster.authorityCount != previous.authorityCount {
            try await installer.writeAuthorities()
        }
        for installer in try cluster.installers() {
            try await installer.saveBackupFlags(of: previous)
        }
        (try await change.leaveDroppedHosts() + change.notes).forEach(self.progress)
        return cluster
    }

    func checkCanCertify(_ change: FileChange, _ units: [HostSurvey.Unit]) async throws {
        try await self.request.installation.checkCanCertify(
            change.new,
            after: change.old,
            down: units.filter { !$0.isActive }.map(\.member.name),
            command: self.request.installs ? "this command" : self.request.installCommand
        ) {
            var recorded = change.old
            return (try? await self.survey(&recorded, hasRealData: true)) != nil
        }
    }

    private func healQuotaAlarm(in directory: ClusterDirectory) async throws {
        guard Files.exists(directory.quotaAlarmPath) else { return }
        self.progress("healing the full quota that a fault left when the cluster stopped")
        do { try await directory.client.send(.heal(id: nil)) } catch let error as ControlError {
            self.progress("warning: \(error); retry with tern heal")
        }
    }

    private static func result(
        _ status: ClusterStatus,
        wasUp: Bool,
        since begun: ContinuousClock.Instant
    ) -> Result {
        let elapsed = ContinuousClock.now - begun
        return Result(
            status: status,
            wasUp: wasUp,
            milliseconds: (elapsed / .milliseconds(1) * 10).rounded() / 10
        )
    }

    /// Only the members of an installed cluster go on without their supervisor.
    func checkCanDetach(from directory: ClusterDirectory) throws {
        guard directory.isInstalled || !directory.isSupervised else {
            throw ControlError(
                "cluster \(directory.name) is up; stop it first with tern down \(directory.name)",
                exitCode: 64
            )
        }
    }

    /// Checks the hosts of a cluster under systemd, and notes whether its units are installed there.
    private func survey(
        _ cluster: inout ResolvedCluster,
        hasRealData: Bool
    ) async throws -> [HostSurvey.Unit] {
        if self.request.installs { try InstalledUnits(cluster).checkCanBeInstalled() }
        guard cluster.usesSystemd else { return [] }
        // Only the file can require a version. A package may have replaced the program of an upgrade.
        var required = cluster
        if self.request.installs { required.isInstalled = true }
        for (index, member) in cluster.members.enumerated()
        where member.store != cluster.original[member.name]?.store {
            required.members[index].store?.version = nil
        }
        var surveys = try await HostSurvey.all(of: required)
        if hasRealData, self.request.installs, !surveys.lostHosts.isEmpty {
            throw ControlError(
                "cannot reach \(surveys.lostHosts.joined(separator: ", ")), so nothing was changed;"
                    + " \(cluster.sshAdvice)"
            )
        }
        // The other members start, so that operations can take a lost host out.
        if hasRealData { surveys.removeAll(where: \.isLost) }
        try surveys.checkAreReady(to: "starting cluster \(cluster.name)")
        cluster.version = cluster.version ?? surveys.storeVersion
        let units = surveys.flatMap(\.units)
        guard !self.request.installs, !cluster.hasForeignUnits else {
            cluster.isInstalled = true
            return units
        }
        guard let installed = units.first(where: \.isInstalled) else { return units }
        guard units.allSatisfy(\.isInstalled), cluster.links == .direct else {
            throw ControlError(
                "\(installed.path) already exists on \(installed.member.remoteHost ?? "this machine");"
                    + " adopt it with tern units install, or choose another --name",
                exitCode: 64
            )
        }
        cluster.isInstalled = true
        return units
    }

    func convergence(of directory: ClusterDirectory) -> Convergence {
        Convergence(
            directory: directory,
            timeout: self.timeout,
            timeoutAdvice: Self.advice,
            startsStopped: !self.request.installs,
            progress: self.progress
        )
    }

    private func resumeOperation(
        of cluster: ResolvedCluster?,
        in directory: ClusterDirectory
    ) async throws {
        guard let pending = cluster?.pendingOperation else { return }
        let active = try await directory.client.status().activeFaults
        guard !active.contains(where: { $0.fault.kind == pending.fault.kind }) else { return }
        self.progress("resuming the interrupted operation: \(pending.fault)")
        do { try await directory.client.send(.resume) } catch let error as ControlError {
            self.progress("warning: \(error)")
        }
    }

    private func launch(
        _ cluster: ResolvedCluster,
        in directory: ClusterDirectory,
        _ reservation: PortReservation?,
        _ units: [HostSurvey.Unit]
    ) async throws {
        for member in cluster.members where !member.isLocal && !cluster.usesSystemd {
            self.progress("\(member.name) is on remote host \(member.host); not starting it")
        }
        if self.request.substitutesStore {
            self.progress(
                "note: no etcd was found, so ternd runs in its place; choose one with --store"
            )
        }
        for difference in cluster.differences { self.progress("note: \(difference.sentence)") }
        try self.catalog.register(cluster.name, at: directory)
        let previous = try directory.cluster()
        if previous == nil { try await cluster.seed(progress: self.progress) }
        let hosts =
            cluster.protectsData ? try await HostComparison.all(of: cluster, isBrief: true) : []
        // Installed units of release 0.5.0 have left no mark, but their data shows that they have run.
        let hasData = units.contains {
            $0.isInstalled && !hosts.flatMap(\.emptyMembers).contains($0.member.name)
        }
        if previous == nil, cluster.protectsData, !hasData {
            try Files.makeDirectories(directory.path)
            try Files.writeAtomically([], to: directory.firstStartPath)
        }
        try directory.noteService(on: hosts)
        // Boots or tern restart may have completed the last change.
        try await directory.forgetFormerFlags()
        try await directory.publish(cluster, replacing: previous)
        try directory.prepare(cluster, source: self.request.source)
        let isRunning = !units.isEmpty && units.allSatisfy(\.isActive)
        if self.request.installs, !cluster.hasForeignUnits {
            try await InstalledUnits(cluster).install(
                from: directory,
                over: previous,
                isFromFile: self.request.hasFile,
                hasServed: directory.hasServed
            )
            self.progress(
                "installed the units, which start at boot until tern units uninstall \(cluster.name)"
            )
            let notes = self.request.installation.notes(on: cluster, isFirst: previous == nil)
            let firstNotes = cluster.listeningNotes + cluster.sharedHostWarnings
            (notes + (previous == nil ? firstNotes : [])).forEach(self.progress)
        }
        self.progress(
            "\(isRunning ? "attaching to" : "starting") \(ClusterText.count(cluster.launchedMembers.count))"
        )
        if !cluster.componentNames.isEmpty {
            self.progress("starting \(cluster.componentNames.joined(separator: ", "))")
        }
        let supervisor = try await self.startSupervisor(in: directory, reservation)
        defer { withExtendedLifetime(supervisor) {} }
        // Otherwise it would end with another command's look.
        if cluster.isInstalled == true { _ = try await directory.runningClient() }
        try await self.resumeOperation(of: cluster, in: directory)
        if cluster.protectsData, cluster.usesSystemd {
            try await self.convergence(of: directory).run()
            try await self.healQuotaAlarm(in: directory)
            return
        }
        try await self.healQuotaAlarm(in: directory)
        try await ClusterReadiness(client: directory.client)
            .wait(
                within: self.timeout + (cluster.data == nil ? .zero : cluster.extraTime),
                advice: Self.advice
            )
        if cluster.container != nil { try await directory.client.send(.enforceContainers) }
        if cluster.hasLastingUnits {
            try await self.convergence(of: directory).run()
        } else if cluster.backups != nil {
            try await directory.client.send(.startBackups)
        }
    }

    /// Nil if another command, such as a health check, has started one for the new record first.
    private func startSupervisor(
        in directory: ClusterDirectory,
        _ reservation: PortReservation?
    ) async throws -> SupervisorProcess? {
        // One that another command has started meanwhile may have the former record.
        if directory.isInstalled { try await directory.detachSupervisor() }
        do {
            return try await SupervisorProcess.start(
                in: directory,
                ownership: .detached,
                owner: self.request.owner,
                reservation: reservation,
                executable: self.request.executable
            )
        } catch  where directory.isInstalled {
            _ = try await directory.runningClient()
            return nil
        }
    }

    private func undo(_ directory: ClusterDirectory, hadData: Bool, keepsLogs: Bool) async {
        // Installed units stay, so that their state can be examined.
        guard !directory.isInstalled else { return }
        // Also when the attempt was cancelled: a fresh task is not.
        await Task {
            _ = try? await ClusterDown(directory, catalog: self.catalog, isForced: true)
                .run(deletesData: !hadData, keepsLogs: keepsLogs, isOrderly: false)
        }.value
    }
}
