import Basics
import ClusterModel
import Clusters
import Diagnostics
import EtcdAPI
import Launchers
import Platform
import Supervision

/// Puts a cluster that runs under other units under the lab's, with the settings that its processes have.
struct TakeOver: Sendable {
    private let directory: ClusterDirectory
    private let catalog: ClusterCatalog
    private let timeout: Duration
    private let progress: @Sendable (String) -> Void

    init(
        in directory: ClusterDirectory,
        catalog: ClusterCatalog,
        timeout: Duration,
        progress: @escaping @Sendable (String) -> Void
    ) {
        self.directory = directory
        self.catalog = catalog
        self.timeout = timeout
        self.progress = progress
    }

    /// Does or completes a takeover, and returns the cluster's name; nil if there is none to do.
    func run(for request: UpRequest) async throws -> String? {
        let known = try? self.directory.cluster()
        if let known, known.isBetweenUnits {
            try await self.move(known)
            return known.name
        }
        guard request.installation.takesOver else { return nil }
        if let known, self.isDone(known) { return known.name }
        let cluster = try await self.planned(for: request, after: known)
        let outage = cluster.voters.count < 3 ? ", which interrupts the service" : ""
        try request.installation.consent.require(
            "Take a backup, and restart the members under these units, one at a time\(outage)",
            on: cluster
        )
        try await self.directory.detachSupervisor()
        if !self.catalog.owns(self.directory) { try self.directory.checkIsOwn() }
        try await self.backUp(cluster)
        try Files.remove(self.directory.firstStartPath)
        try await self.directory.publish(cluster)
        try self.catalog.register(cluster.name, at: self.directory)
        try await self.move(cluster)
        return cluster.name
    }

    /// What `run` would do; nil if there is no takeover to do.
    func plan(for request: UpRequest) async throws -> ChangePlan? {
        let known = try? self.directory.cluster()
        if let known, known.isBetweenUnits {
            return try await self.handOver(of: known).plan(isToFormerUnits: false)
        }
        guard request.installation.takesOver else { return nil }
        if let known, self.isDone(known) { return ChangePlan(of: known.name, []) }
        let cluster = try await self.planned(for: request, after: known)
        var plan = try await self.handOver(of: cluster).plan(isToFormerUnits: false)
        plan.steps.insert("save a backup in \(self.directory.path)", at: 0)
        return plan
    }

    private func isDone(_ known: ResolvedCluster) -> Bool {
        guard known.formerUnits != nil, known.isInstalled == true else { return false }
        self.progress(
            "note: cluster \(known.name) was taken over already, so the file is not applied"
        )
        return true
    }

    private func handOver(of cluster: ResolvedCluster) throws -> UnitHandOver {
        try UnitHandOver(
            of: cluster,
            in: self.directory,
            timeout: self.timeout,
            progress: self.progress
        )
    }

    /// Looks at the members and shows the difference, without a change.
    private func planned(
        for request: UpRequest,
        after known: ResolvedCluster?
    ) async throws -> ResolvedCluster {
        guard known?.keepsRecord != true else {
            throw ControlError(
                "cluster \(self.directory.name) has the lab's units already; omit --take-over",
                exitCode: 64
            )
        }
        let described = try request.resolve(
            previous: request.hasFile ? nil : known,
            in: self.directory
        ).0
        guard described.hasForeignUnits, described.hasBuiltInStore else {
            throw ControlError(
                "--take-over needs the key unit for each member, as in unit: etcd.service, and a running cluster",
                exitCode: 64
            )
        }
        try await HostSurvey.all(of: described).checkAreReady(
            to: "taking over cluster \(described.name)"
        )
        var running: [RunningMember] = []
        for member in described.members {
            let shell = described.shell(of: member)
            running.append(try await RunningMember(member, on: shell))
        }
        let cluster = try Self.cluster(of: running, describedAs: described)
        try await Self.checkMembers(of: cluster)
        let renderer = UnitRenderer(cluster, source: cluster.name)
        for installer in try cluster.installers() {
            for (member, found) in zip(cluster.members, running)
            where member.remoteHost == installer.shell.host {
                let diff = try await installer.diff(
                    ofFile: found.process.unitPath,
                    to: renderer.service(for: member).text
                )
                self.progress(String(diff.dropLast()))
            }
        }
        running.flatMap(\.notes).forEach(self.progress)
        return cluster
    }

    private static func cluster(
        of running: [RunningMember],
        describedAs described: ResolvedCluster
    ) throws -> ResolvedCluster {
        let first = running[0].process
        if let other = running.first(where: {
            ($0.process.user, $0.process.group) != (first.user, first.group)
        }) {
            throw ControlError(
                "\(running[0].member.name) runs as \(first.user):\(first.group), and \(other.member.name) as"
                    + " \(other.process.user):\(other.process.group); a cluster file has one account, so give them the same first",
                exitCode: 64
            )
        }
        var cluster = described
        let shared = running[0].member.store
        if let shared {
            (cluster.storeKind, cluster.binary, cluster.version) = (
                shared.kind, shared.binary, shared.version
            )
        }
        cluster.formerUnits = FormerUnits(members: running.map(\.member))
        cluster.members = running.map { found in
            var member = found.member
            member.unit = nil
            if member.store == shared { member.store = nil }
            return member
        }
        cluster.token = running[0].settings.flags["initial-cluster-token"] ?? described.token
        cluster.initialState = .existing
        if cluster.launcher != .systemdUser, (first.user, first.group) != ("root", "root") {
            (cluster.systemd.user, cluster.systemd.group) = (first.user, first.group)
        }
        // The members may need rights that a hardened unit lacks, such as root's to read any file.
        cluster.systemd.isHardened = false
        cluster.systemd.openFilesMax =
            running.compactMap(\.process.openFilesMax).max() ?? cluster.systemd.openFilesMax
        return cluster
    }

    /// Throws unless all members serve, and the store lists exactly these.
    private static func checkMembers(of cluster: ResolvedCluster) async throws {
        let direct = try DirectMembers(of: cluster)
        for member in cluster.members {
            do { try await direct.read(through: member) } catch {
                throw ControlError(
                    "cannot take over \(member.name): it serves the lab no read at \(member.advertiseClientURL): \(error)"
                )
            }
        }
        let listed = try await direct.list(at: cluster.members[0]).map {
            "\($0.name)=\($0.peerURLs.joined(separator: ","))"
        }
        let found = cluster.members.map { "\($0.name)=\($0.advertisePeerURL)" }
        guard Set(listed) == Set(found) else {
            throw ControlError(
                "the store lists \(listed.sorted().joined(separator: " ")), but the file's members run as"
                    + " \(found.sorted().joined(separator: " ")); list every member in the file, or correct the store's list",
                exitCode: 64
            )
        }
    }

    private func backUp(_ cluster: ResolvedCluster) async throws {
        let path = "\(self.directory.path)/before-take-over-\(Int(MonotonicClock.wallSeconds())).db"
        try Files.makeDirectories(self.directory.path)
        do {
            try await DirectMembers(of: cluster).saveSnapshot(of: cluster.members[0], to: path)
        } catch {
            try? Files.remove(path)
            throw ControlError("cannot take a backup, so nothing was changed: \(error)")
        }
        let omission = try await DirectMembers(of: cluster).omission(
            inSnapshotOf: cluster.members[0]
        )
        self.progress("saved the backup \(path)\(omission)")
    }

    /// If a member does not serve under its new unit, all go back.
    private func move(_ cluster: ResolvedCluster) async throws {
        let lost = try await HostComparison.all(of: cluster).lostHosts
        guard lost.isEmpty else {
            throw ControlError(
                "cannot reach \(lost.joined(separator: ", ")); retry when ssh works again, or give up the takeover with"
                    + " tern units uninstall \(cluster.name) --hand-back --force"
            )
        }
        do {
            try await self.handOver(of: cluster).toRenderedUnits()
        } catch let failure as UnitHandOver.StartFailure {
            self.progress("warning: \(failure)")
            _ = try await ClusterDown(self.directory, catalog: self.catalog).handBack(
                progress: self.progress
            )
            throw ControlError("\(failure). All members run under their former units again")
        }
        self.progress(
            "note: save its new cluster file with tern config \(cluster.name) > \(cluster.name).yaml"
        )
    }
}
