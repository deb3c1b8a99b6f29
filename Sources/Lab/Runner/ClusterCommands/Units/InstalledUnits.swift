import Launchers
package import ClusterModel
import Clusters
import Platform
import Supervision

/// The unit files of a cluster on all its hosts.
package struct InstalledUnits: Sendable {
    package struct Difference: Codable, Sendable {
        /// The ssh destination; absent for this machine.
        package var host: String?
        package var path: String
        /// A unified diff from the installed file to the rendered one.
        package var diff: String
    }

    private let cluster: ResolvedCluster
    /// The hosts that `remove` and `deleteFiles` leave alone.
    private(set) var skippedHosts: [String] = []

    package init(_ cluster: ResolvedCluster) {
        self.cluster = cluster
    }

    func checkCanBeInstalled() throws {
        guard self.cluster.usesSystemd, self.cluster.links == .direct else {
            throw ControlError(
                "cannot install cluster \(self.cluster.name): it needs the launcher systemd or"
                    + " systemd-user, and a cluster file instead of a name",
                exitCode: 64
            )
        }
        let members = self.cluster.members + self.cluster.original.members
        if let member = members.first(where: \.forcesNewCluster), !self.cluster.hasForeignUnits {
            throw ControlError(
                "cannot install cluster \(self.cluster.name): \(member.name) has force-new-cluster, with which each start"
                    + " would split it off; remove that setting, and recover with tern force-new-cluster NAME if needed",
                exitCode: 64
            )
        }
    }

    /// Throws if a member's account could not reach its directories.
    func checkMembersCanEnter() async throws {
        let obstacles = try await self.onEachHost { installer -> String? in
            for member in installer.members {
                if let obstacle = try await installer.obstacleToEntering(member) { return obstacle }
            }
            return nil
        }
        if let obstacle = obstacles.compactMap(\.self).first {
            throw ControlError("\(obstacle); nothing was changed", exitCode: 64)
        }
    }

    /// Writes the units that `directory` holds, with certificates and binaries, and enables them.
    ///
    /// Only the programs of a file are copied again, because only their versions have just been checked.
    func install(
        from directory: ClusterDirectory,
        over previous: ResolvedCluster?,
        isFromFile: Bool,
        hasServed: Bool
    ) async throws {
        let cluster = self.cluster
        let withNewCopy = cluster.members.filter { member in
            let store = cluster.store(of: member)
            let former = previous?[member.name].flatMap { previous?.store(of: $0) }
            let isInFile = isFromFile && cluster.original.stores.contains(store)
            return cluster.executable(of: member) != store.binary && (isInFile || store != former)
        }
        _ = try await self.onEachHost { installer in
            guard !installer.isFormer else { return }
            for member in withNewCopy where member.remoteHost == installer.shell.host {
                try await installer.copyProgram(of: member, isTrial: false)
            }
            let host = try await HostComparison.examining(installer)
            if hasServed { try await host.markMembers() }
            try await installer.install(
                installer.files(from: directory.unitsPath, without: host.waitingUnits),
                replacesPrograms: false
            )
            try await installer.reload()
        }
    }

    /// Finds the hosts that cannot be reached, and skips them if forced or if they have no member any more.
    ///
    /// - Returns: The other hosts that cannot be reached.
    mutating func skipLostHosts(isForced: Bool) async throws -> [String] {
        let tasks = try self.cluster.installers().filter { $0.shell.host != nil }.map { installer in
            (installer, Task { await installer.shell.isReachable() })
        }
        var lost: [String] = []
        for (installer, task) in tasks where await !task.value {
            if isForced || installer.isFormer {
                self.skippedHosts.append(installer.shell.name)
            } else {
                lost.append(installer.shell.name)
            }
        }
        return lost
    }

    /// Stops the members and removes their units, and returns a phrase for each host.
    func remove() async throws -> [String] {
        try await self.onEachHost { installer in
            try await installer.uninstall()
            return "units on \(installer.shell.name)"
        }
    }

    /// Deletes the files on other hosts unless any is in use, and returns phrases for what is gone and kept.
    func deleteFiles() async throws -> (deleted: [String], kept: [String]) {
        _ = try await self.onEachHost { try await $0.checkFilesAreUnused() }
        let hosts = try await self.onEachHost {
            (host: $0.shell.host, old: try await $0.deleteFiles())
        }
        let files = self.cluster.backups == nil ? "data" : "data and backups"
        return (
            hosts.compactMap(\.host).map { "\(files) on \($0)" },
            hosts.flatMap { host, old in old.map { "old data in \(host ?? ""):\($0)" } }
        )
    }

    /// Acts on all hosts at once, and throws the first failure after all others are done.
    private func onEachHost<Value: Sendable>(
        _ action: @escaping @Sendable (UnitInstaller) async throws -> Value
    ) async throws -> [Value] {
        try await self.cluster.installers().filter { !self.skippedHosts.contains($0.shell.name) }
            .map { installer in Task { try await action(installer) } }.values()
    }

    /// A phrase for each drop-in that keeps a unit from before a takeover from starting.
    var formerUnitBlocks: [String] {
        (self.cluster.formerUnits?.members ?? []).map { member in
            let shell = self.cluster.shell(of: member)
            return
                "\(FormerUnit(of: member, on: shell).blockPath) on \(shell.name), which keeps that unit from starting"
        }
    }

    /// A phrase for each thing that stays on the hosts when the cluster is down.
    var remains: [String] {
        let units = self.cluster.isInstalled == true ? ["its installed units"] : []
        return units + self.formerUnitBlocks
            + self.cluster.members.filter { !$0.isLocal && $0.unit == nil }
            .map { "data of \($0.name) in \($0.host):\($0.dataDirectory)" }
    }

    /// Compares the installed files with those that an installation would write.
    package func differences(toUnitsOf source: String) async throws -> [Difference] {
        var installed = self.cluster
        installed.isInstalled = true
        let units = UnitRenderer(installed, source: source).all()
        var differences: [Difference] = []
        for installer in try installed.installers() {
            // A host without members may be gone.
            if installer.isFormer, await !installer.shell.isReachable() { continue }
            var diffs: [(path: String, diff: String)] = []
            let wanted = units.filter { installer.wantedUnits.contains($0.name) }
            for (name, text) in wanted.map({ ($0.name, $0.text) })
                + installer.unwantedUnits.map({ ($0, "") })
            {
                let path = installer.path(of: name)
                diffs.append((path, try await installer.diff(ofFile: path, to: text)))
            }
            for unit in wanted {
                diffs.append(
                    (
                        installer.variablesPath(of: unit.name),
                        try await installer.diffOfVariables(of: unit)
                    )
                )
            }
            differences += diffs.filter { !$0.diff.isEmpty }.map {
                Difference(host: installer.shell.host, path: $0.path, diff: $0.diff)
            }
        }
        return differences
    }
}

extension ResolvedMember {
    fileprivate var forcesNewCluster: Bool {
        let name = "force-new-cluster"
        let variables = self.environment.filter { $0.name == Self.variable(for: name) }
        return (self.extraFlags + variables.map { ServerFlag(name, $0.value) })
            .contains { $0.name == name && $0.isOn }
    }
}
