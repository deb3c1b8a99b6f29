import Launchers
import Chaos
import ClusterModel
import Clusters
import Planning
import Platform

/// The current members of a supervised cluster. Its record, units, links and observer follow each change.
actor Roster {
    nonisolated let directory: ClusterDirectory
    nonisolated let launchers: Launchers
    nonisolated let clients: MemberClients
    nonisolated let observer: Observer
    nonisolated let fabric: LinkFabric
    nonisolated let backupTimer = BackupTimer()
    private(set) var cluster: ResolvedCluster
    private(set) var isEnded = false
    /// The store revision just before each backup of a run, by file.
    private(set) var revisionsAtBackup: [String: Int64] = [:]
    /// The current step of a long operation, for people.
    private(set) var progress: String?
    /// Whether the steps of the pending operation are running.
    ///
    /// If not, it has failed.
    private(set) var isOperating = false
    private(set) var unknownMembers: [UnknownMember] = []
    /// The running members whose client URLs differ from the record's, with the URLs that they have.
    private var outdatedMembers: [String: ResolvedMember] = [:]
    private var injector: FaultInjector?
    /// The ports of added members, held until the supervisor ends.
    private var reservations: [PortReservation] = []
    private nonisolated let listener: @Sendable (SupervisorEvent) -> Void

    /// Installs the members' units and opens their links; starts nothing.
    init(
        _ access: ClusterAccess,
        in directory: ClusterDirectory,
        on launchers: Launchers,
        listener: @escaping @Sendable (SupervisorEvent) -> Void
    ) async throws {
        self.cluster = access.cluster
        self.directory = directory
        self.launchers = launchers
        self.listener = listener
        self.clients = MemberClients(access)
        if !access.cluster.hasEtcdAPI, let processes = launchers.processes {
            self.observer = Observer.system(access.cluster, on: processes)
        } else {
            self.observer = Observer.etcd(self.clients)
        }
        // A supervisor may have been killed between writing the record and writing the units.
        if access.cluster.pendingOperation != nil {
            try directory.follow(access.cluster, after: access.cluster)
        }
        try await launchers.members.install(access.cluster, from: directory.unitsPath)
        self.fabric = try await LinkFabric.start(members: access.fabricMembers, seed: 0)
        try await self.fabric.followZones(of: access.cluster, in: self.network)
    }

    nonisolated var host: any Host { self.launchers.members }

    /// The members' network namespaces; nil for other links.
    var network: ClusterNetwork? { get async { await self.launchers.processes?.network } }

    /// Makes an injector follow the roster too.
    func attach(_ injector: FaultInjector) async {
        self.injector = injector
        await injector.follow(self.clients.access.fabricMembers, of: self.cluster)
    }

    func show(_ progress: String?) { self.progress = progress }

    func note(unknownMembers: [UnknownMember]) { self.unknownMembers = unknownMembers }

    var connectedShells: [HostShell] {
        get async { await self.launchers.systemd?.connectedShells() ?? [] }
    }

    /// The cluster with the client URLs at which its members answer now.
    var running: ResolvedCluster {
        var cluster = self.cluster
        cluster.members = cluster.members.map { self.outdatedMembers[$0.name] ?? $0 }
        return cluster
    }

    /// Follows the client URLs of a process that started before this supervisor, or its end if `pid` is nil.
    func noteProcess(_ pid: Int32?, of name: String) async throws {
        guard self.cluster.hasLastingUnits, self.cluster.hasBuiltInStore,
            let member = self.cluster[name]
        else { return }
        var running = member
        if let pid,
            let command = try? await self.host.files(of: member).run(
                "cat",
                ["/proc/\(pid)/cmdline"]
            )
        {
            let settings = StoreSettings(
                arguments: command.split(separator: "\0").dropFirst().map(String.init)
            )
            running.listenClientURL =
                (try? settings.urls("listen-client-urls").first) ?? member.listenClientURL
            running.advertiseClientURL =
                (try? settings.urls("advertise-client-urls").first) ?? member.advertiseClientURL
        }
        let before = self.outdatedMembers[name]
        self.outdatedMembers[name] = running == member ? nil : running
        guard self.outdatedMembers[name] != before else { return }
        await self.clients.follow(try ClusterAccess(self.running))
    }

    func setOperating(_ isOperating: Bool) { self.isOperating = isOperating }

    func noteBackup(_ file: String, after revision: Int64) {
        self.revisionsAtBackup[file] = revision
    }

    /// A member that is not in the roster yet, with its ports reserved.
    func newMember(_ name: String, avoiding lostHosts: [String]) async throws -> ResolvedMember {
        if let described = self.cluster.describedMember(name) { return described }
        let model = self.cluster.model(avoiding: lostHosts)
        guard model.isLocal else { return self.cluster.newMember(name, like: model, ports: nil) }
        let ports = try PortReservation(count: 4, for: "\(self.cluster.name)/\(name)")
        self.reservations.append(ports)
        var member = self.cluster.newMember(name, like: model, ports: ports)
        if let number = await self.network?.unusedNumber { member.place(inNamespace: number) }
        return member
    }

    /// Changes the cluster's record atomically, and then everything that depends on it.
    ///
    /// Only one operation runs at a time, so calls do not overlap.
    func update(_ change: (inout ResolvedCluster) -> Void) async throws {
        // An unfinished operation must stay on record for `tern up`.
        guard !self.isEnded else { throw ControlError("cluster \(self.cluster.name) was stopped") }
        let before = self.cluster
        var cluster = before
        change(&cluster)
        if cluster.keepsRecord {
            try await self.directory.publish(cluster, on: self.connectedShells)
        }
        try self.directory.write(cluster)
        self.cluster = cluster
        defer {
            if cluster.established.members != before.established.members {
                self.listener(.roster(cluster.established, time: MonotonicClock.now()))
            }
        }
        guard cluster.members != before.members else { return }
        try self.directory.follow(cluster, after: before)
        let access = try ClusterAccess(self.running)
        try await self.host.install(cluster, from: self.directory.unitsPath)
        try await self.fabric.follow(access.fabricMembers)
        try await self.fabric.followZones(of: cluster, in: self.network)
        await self.injector?.follow(access.fabricMembers, of: cluster)
        // The observer's first request needs the new member's TLS settings.
        await self.clients.follow(access)
        self.observer.follow(cluster.members)
        for member in before.members where cluster[member.name] == nil {
            try await self.host.uninstall(member.name)
        }
    }

    /// Gives a stopped member of an installed cluster the unit for which it may have waited.
    func writeWaitingUnits() async throws {
        guard self.cluster.isInstalled == true else { return }
        try self.directory.follow(self.cluster, after: self.cluster)
        try await self.host.install(self.cluster, from: self.directory.unitsPath)
    }

    nonisolated func announce(_ event: SupervisorEvent) { self.listener(event) }

    /// Stops the observer and all processes.
    func end(isOrderly: Bool, logsSteps: Bool) async {
        self.isEnded = true
        await self.backupTimer.stop()
        let observation = ObservedCluster(
            of: self.cluster,
            processes: await self.host.snapshots(),
            answers: self.observer.census.own,
            leader: self.observer.leader.member,
            unknownMembers: self.unknownMembers
        )
        // They have no state, and their watches would delay the members' shutdown.
        for name in self.cluster.componentNames.reversed() {
            try? await self.launchers.services.kill(name, signal: 9, hold: true)
        }
        await self.observer.stop()
        await self.clients.shutdown()
        let (host, directory) = (self.host, logsSteps ? self.directory : nil)
        await host.end(isOrderly: isOrderly) {
            if isOrderly { await host.stopMembers(of: observation, loggingIn: directory) }
        }
        for name in self.cluster.dependencyNames.reversed() where isOrderly {
            try? await self.launchers.services.stop(name)
        }
        await self.launchers.services.end(isOrderly: isOrderly)
    }
}

extension ClusterAccess {
    var fabricMembers: [FabricMember] {
        self.cluster.launchedMembers.map { FabricMember($0, self) }
    }
}
