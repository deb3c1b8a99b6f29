package import ClusterModel
import Glibc
import LabPlatform
import Platform

/// Runs a cluster's members as systemd services, on this machine or on others through ssh.
package actor SystemdHost {
    /// One host of the cluster.
    struct Site {
        let manager: SystemdManager
        let lease: HostLease
        /// Reports the loss of the connection or the lease, and restores them.
        var keeper: Task<Void, Never>?
        /// The files that this supervisor has last written there.
        var files: [UnitInstaller.File] = []
    }

    struct Managed {
        let name: String
        let host: String?
        let unit: String
        let log: MemberLog
        var mirror: ChildProcess?
        /// Whether the lease has a note about it.
        var hasDeadline = false
        /// The deletion of that note, which must not overtake the next one.
        var clearing: Task<Void, Never>?
    }

    package private(set) var cluster: ResolvedCluster
    var members: [Managed] = []
    private(set) var sites: [String?: Site] = [:]
    nonisolated let broadcast = Broadcast<MemberEvent>()
    /// The members of each host that is reached again, after its lease has ended its faults.
    package nonisolated let reconnections = Broadcast<[String]>()
    nonisolated let token = String(UInt32.random(in: 0x1000_0000 ... .max), radix: 16)
    private let logDirectory: String
    private let runtimeDirectory: String
    private var connections = 0
    private var isEnded = false

    /// A host without units.
    package init(
        _ cluster: ResolvedCluster,
        logDirectory: String,
        runtimeDirectory: String
    ) throws {
        try Files.makeDirectories(logDirectory)
        try Files.makeDirectories(runtimeDirectory)
        self.cluster = cluster
        self.logDirectory = logDirectory
        self.runtimeDirectory = runtimeDirectory
    }

    package func install(_ cluster: ResolvedCluster, from unitDirectory: String) async throws {
        // Installed units are changed only under the hosts' lock, never by a supervisor that attaches to them.
        let isFirst = self.members.isEmpty
        let writes = cluster.isInstalled != true || !isFirst
        self.cluster = cluster
        // A host loses its timer with its last member, and needs all files again for the next one.
        for host in self.sites.keys
        where !cluster.members.contains(where: { $0.remoteHost == host }) {
            self.sites[host]?.files = []
        }
        let tasks = try cluster.hosts().map { shell, members in
            Task {
                let shell = try await self.open(shell)
                if writes {
                    try await self.write(
                        UnitInstaller(cluster, on: shell),
                        from: unitDirectory,
                        replacesPrograms: isFirst && !cluster.isOrWasInstalled
                    )
                }
                for member in members { try await self.follow(member) }
            }
        }
        _ = try await tasks.values()
        let names = cluster.members.map(\.name)
        self.members.sort {
            names.firstIndex(of: $0.name) ?? .max < names.firstIndex(of: $1.name) ?? .max
        }
    }

    private func write(
        _ installer: UnitInstaller,
        from directory: String,
        replacesPrograms: Bool
    ) async throws {
        // A lost host must not keep the others from changing. It gets its files with a later change.
        guard let site = self.sites[installer.shell.host], await site.manager.isConnected else {
            return
        }
        let waiting =
            installer.isPersistent ? try await HostComparison.examining(installer).waitingUnits : []
        let files = try installer.files(from: directory, without: waiting)
        guard files != site.files else { return }
        try await installer.install(
            files.filter { !site.files.contains($0) },
            replacesPrograms: replacesPrograms
        )
        try await site.manager.call("Reload")
        self.sites[installer.shell.host]?.files = files
    }

    private func follow(_ member: ResolvedMember) async throws {
        guard !self.members.contains(where: { $0.name == member.name }) else { return }
        let log = try MemberLog(
            path: "\(self.logDirectory)/\(member.name).log",
            masksTokens: self.cluster.users != nil,
            notesArrivals: true
        )
        let unit = self.cluster.unitName(of: member)
        try await self.sites[member.remoteHost]?.manager.follow(unit, as: member.name)
        self.members.append(
            Managed(name: member.name, host: member.remoteHost, unit: unit, log: log)
        )
        guard await self.sites[member.remoteHost]?.manager.isConnected == true else { return }
        try await self.mirror(member.name)
    }

    package func uninstall(_ member: String) async throws {
        guard let (managed, site) = try? self.place(of: member) else { return }
        let shell = site.manager.shell
        let script = UnitInstaller(self.cluster, on: shell).script(removing: [managed.unit])
        if await site.manager.isConnected {
            try await self.destroy(member)
            try await shell.run(script, for: "removing \(managed.unit)")
        }
        managed.mirror?.signalGroup(SIGTERM)
        self.members.removeAll { $0.name == member }
        await site.manager.forget(managed.unit)
    }

    func place(of member: String) throws -> (managed: Managed, site: Site) {
        guard let managed = self.members.first(where: { $0.name == member }),
            let site = self.sites[managed.host]
        else { throw LaunchError.unknownMember(member, known: self.members.map(\.name)) }
        return (managed, site)
    }

    func change(_ member: String, _ change: (inout Managed) -> Void) {
        if let index = self.members.firstIndex(where: { $0.name == member }) {
            change(&self.members[index])
        }
    }

    private func mirror(_ member: String) async throws {
        let (managed, site) = try self.place(of: member)
        managed.mirror?.signalGroup(SIGTERM)
        let journal = UnitJournal(on: site.manager.shell, unit: managed.unit, masksTokens: false)
        let mirror = try await journal.mirror(into: managed.log)
        self.change(member) { $0.mirror = mirror }
    }

    // MARK: Connections

    /// The shells of the hosts that are connected.
    package func connectedShells() async -> [HostShell] {
        var shells: [HostShell] = []
        for site in self.sites.values {
            if await site.manager.isConnected { shells.append(site.manager.shell) }
        }
        return shells
    }

    /// Brings the connections up to date with a fresh look at the hosts.
    ///
    /// By itself, a connection takes several seconds to notice that its host has gone or returned.
    package func noteLostHosts(_ lost: [String]) async {
        for case (let host?, let site) in self.sites {
            let isLost = lost.contains(host)
            if isLost { await site.manager.disconnect() }
            await pollUntil(within: .seconds(15)) { await site.manager.isConnected != isLost }
        }
    }

    /// Connects to a host and takes its lease, unless that is done; returns the shell that shares the connection.
    private func open(_ shell: HostShell) async throws -> HostShell {
        if let site = self.sites[shell.host] { return site.manager.shell }
        var shell = shell
        shell.socketDirectory = self.runtimeDirectory
        self.connections += 1
        shell.socketPath = "ssh-\(self.connections)"
        let manager = SystemdManager(shell) { [broadcast, logDirectory, weak self] event in
            var event = event
            if event.kind == .started {
                event.logOffset = Files.size("\(logDirectory)/\(event.member).log")
            }
            broadcast.send(event)
            if event.kind == .started {
                Task { [event] in await self?.noteStart(of: event.member) }
            }
        }
        let site = Site(
            manager: manager,
            lease: HostLease(on: shell, of: self.cluster, token: self.token)
        )
        var session: Task<String, Never>?
        do {
            session = try await self.connect(site)
        } catch  where self.cluster.protectsData && shell.host != nil {
            // The other members of a cluster that outlasts a run can be used without this host.
        }
        self.sites[shell.host] = site
        self.sites[shell.host]?.keeper = Task { await self.keep(site, session) }
        return shell
    }

    /// Connects and takes the lease.
    ///
    /// The task ends when either is lost, and gives the reason.
    private func connect(_ site: Site) async throws -> Task<String, Never> {
        let connection = try await site.manager.connect()
        let installer = UnitInstaller(self.cluster, on: site.manager.shell)
        let renewals: Task<Void, Never>
        do {
            renewals = try await site.lease.take(
                cleanup: self.cluster.runID == nil ? "" : installer.temporaryCleanup
            )
        } catch {
            await site.manager.disconnect()
            _ = await connection.value
            throw error
        }
        return Task {
            let expiry = Task {
                await renewals.value
                if !Task.isCancelled { await site.manager.disconnect() }
            }
            let reason = await connection.value
            expiry.cancel()
            renewals.cancel()
            return reason
        }
    }

    private func keep(_ site: Site, _ first: Task<String, Never>?) async {
        var session = first
        let shell = site.manager.shell
        while !self.isEnded {
            if let reason = await session?.value, !self.isEnded {
                let detail = "lost the connection to \(shell.name): \(reason)"
                for managed in self.members where managed.host == shell.host {
                    self.broadcast.send(
                        MemberEvent(.unreachable, member: managed.name, pid: nil, detail: detail)
                    )
                }
            }
            // The lease has removed a temporary cluster by now.
            guard self.cluster.runID == nil, (try? await Task.sleep(for: .seconds(2))) != nil else {
                return
            }
            session = try? await self.connect(site)
            guard session != nil else { continue }
            let names = self.members.filter { $0.host == shell.host }.map(\.name)
            for name in names { try? await self.mirror(name) }
            self.reconnections.send(names)
        }
    }

    /// Stops the members, unless they are installed, and leaves nothing else of the lab on the hosts.
    package func end(isOrderly: Bool, stopInOrder: @Sendable () async -> Void) async {
        self.isEnded = true
        if self.cluster.isInstalled != true {
            for managed in self.members { await self.clearDeadline(of: managed.name) }
            await stopInOrder()
            await self.stopAll(self.members.map(\.name), isOrderly: isOrderly)
        }
        let cluster = self.cluster
        await withDiscardingTaskGroup { group in
            for site in self.sites.values {
                site.keeper?.cancel()
                group.addTask {
                    // A host that cannot be reached cleans up when its lease expires.
                    guard await site.manager.isConnected else { return }
                    try? await site.lease.release()
                    if cluster.isInstalled != true, cluster.runID == nil {
                        try? await UnitInstaller(cluster, on: site.manager.shell).uninstall()
                    }
                    await site.manager.disconnect()
                }
            }
        }
        for managed in self.members { managed.mirror?.signalGroup(SIGTERM) }
        self.broadcast.finish()
        self.reconnections.finish()
    }
}
