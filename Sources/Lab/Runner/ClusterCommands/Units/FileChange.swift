import Basics
import ClusterModel
import Clusters
import Launchers
import Supervision

/// The change that a file makes to a cluster with lasting units, before any of it is written.
struct FileChange: Sendable {
    let old: ResolvedCluster
    let new: ResolvedCluster

    /// Members stay on their stores if only an upgrade can prepare them for the file's.
    ///
    /// Nil unless the cluster has data that matters, and lasting units before and after.
    init?(ofLasting old: ResolvedCluster, to described: ResolvedCluster) {
        guard old.protectsData, old.hasLastingUnits, described.hasLastingUnits else { return nil }
        var new = described
        for member in described.members {
            let store = described.store(of: member)
            guard let former = old[member.name].map(old.store(of:)),
                ReleaseStep.needsSnapshot(from: former, to: store),
                store.binary != former.binary || described.executable(of: member) != store.binary
            else { continue }
            new.change(member.name) { ($0.store, $0.nextStore) = (former, store) }
        }
        (self.old, self.new) = (old, new)
    }

    /// Throws if a member would start without its data, or not at all.
    func check() async throws {
        let hosts = try await HostComparison.all(of: self.old, isBrief: true)
        if let problem = hosts.outdatedState { throw ControlError(problem) }
        try self.checkReleases(on: hosts)
        for (shell, members) in try self.new.hosts() {
            for member in members {
                if self.getsNewCopy(member) {
                    try await UnitInstaller(self.new, on: shell).copyProgram(
                        of: member,
                        isTrial: true
                    )
                }
                guard let before = self.old[member.name], before != member else { continue }
                if let override = hosts.compactMap({ $0.overrideText(of: member.name) }).first {
                    throw ControlError("\(override); nothing was changed", exitCode: 64)
                }
                try await self.checkIsSameMachine(before, member, on: shell)
                try await self.checkDataHasMoved(from: before, to: member, on: shell, among: hosts)
                if let obstacle = try await UnitInstaller(self.new, on: shell).obstacleToStarting(
                    member
                ) {
                    throw ControlError("\(obstacle); nothing was changed", exitCode: 64)
                }
            }
        }
    }

    /// Whether its host is about to get another program, or another version of the same.
    private func getsNewCopy(_ member: ResolvedMember) -> Bool {
        let store = self.new.store(of: member)
        let former = self.old[member.name].map(self.old.store(of:))
        return self.new.executable(of: member) != store.binary && store != former
    }

    /// A restart can take a member up by one minor version, but neither further nor back.
    private func checkReleases(on hosts: [HostComparison]) throws {
        for (member, before) in zip(self.new.members, self.old.members)
        where self.new.hasBuiltInStore {
            let (store, former) = (
                member.nextStore ?? self.new.store(of: member), self.old.store(of: before)
            )
            guard
                store.binary != former.binary || self.getsNewCopy(member)
                    || member.nextStore != nil,
                let wanted = MinorVersion(store.version),
                let current = MinorVersion(former.version), wanted != current
            else { continue }
            // Until a member has restarted, the cluster still has its former version.
            let running = hosts.flatMap(\.replacedStores.values).compactMap {
                MinorVersion($0.version)
            }
            let step = ReleaseStep(from: running.min() ?? current, to: wanted)
            if step == .same { continue }
            if step == .up {
                // A package may have replaced the original without the user's knowledge.
                let isRunning = hosts.flatMap(\.runningMembers).contains(member.name)
                if isRunning || store.binary != former.binary || member.nextStore != nil {
                    continue
                }
                throw ControlError(
                    "\(store.binary) went from version \(current) to \(wanted), and the stopped \(member.name) would start on it;"
                        + " set store.binary to a program of version \(current), or to upgrade, to another path of this one",
                    exitCode: 64
                )
            }
            let remedy =
                if wanted > current {
                    "go up by one minor version at a time, and restart every member after each"
                } else if current.minor >= 6 {
                    "first run tern downgrade --binary \(ShellWord.quoted(store.binary)) -c \(self.new.name)"
                } else {
                    "a cluster cannot go back from that version, so keep a program of version \(current) in the file"
                }
            throw ControlError(
                "\(member.name) has version \(current), and the file asks for \(wanted); \(remedy)",
                exitCode: 64
            )
        }
    }

    /// A host may get another name, but a member that moved to another machine would leave its data behind.
    private func checkIsSameMachine(
        _ before: ResolvedMember,
        _ member: ResolvedMember,
        on shell: HostShell
    ) async throws {
        guard before.remoteHost != member.remoteHost else { return }
        let identity = ["/proc/sys/kernel/random/boot_id"]
        let former = HostShell(host: before.remoteHost, isUser: shell.isUser)
        guard let boot = try? await former.run("cat", identity),
            try await shell.run("cat", identity) != boot
        else { return }
        throw ControlError(
            "\(member.name) runs on \(former.name), and \(shell.name) is another machine; run tern remove"
                + " \(member.name) -c \(self.new.name) first, and tern add after the installation",
            exitCode: 64
        )
    }

    private func checkDataHasMoved(
        from before: ResolvedMember,
        to member: ResolvedMember,
        on shell: HostShell,
        among hosts: [HostComparison]
    ) async throws {
        let running = hosts.flatMap(\.runningMembers)
        let down = self.old.voters.map(\.name).filter { $0 != member.name && !running.contains($0) }
        // The name of the cluster in the stop is consent to end the quorum.
        let needsOthers =
            !down.isEmpty && running.contains(member.name)
            && !self.old.hasRoom(toLose: down + [member.name])
        let start = needsOthers ? " tern up \(self.new.name), then" : ""
        let moves = [
            ("\(before.dataDirectory)/member", "\(member.dataDirectory)/member"),
            (
                self.old.effectiveWALDirectory(of: before),
                self.new.effectiveWALDirectory(of: member)
            ),
        ]
        for (source, destination) in moves where source != destination {
            let isSame = (try? await shell.run("test", [source, "-ef", destination])) != nil
            guard !isSame, try await shell.exists(source) else { continue }
            throw ControlError(
                "\(member.name) has its data in \(source) on \(shell.name); keep that directory, or run\(start)"
                    + " tern stop \(member.name) -c \(self.new.name) and move it to \(destination) first",
                exitCode: 64
            )
        }
    }

    /// Removes the units from the hosts that the lab is about to forget, and says what it did.
    func leaveDroppedHosts() async throws -> [String] {
        let kept = try self.new.installers().map(\.shell.host)
        var notes: [String] = []
        for installer in try self.old.installers()
        where installer.isFormer && !kept.contains(installer.shell.host) {
            let host = await HostComparison(installer)
            guard host.failure == nil else {
                notes.append(
                    "warning: forgetting \(installer.shell.name), which cannot be reached; if it returns,"
                        + " run systemctl disable --now \(self.old.targetName) there"
                )
                continue
            }
            notes += try await host.removeObsoleteUnits()
            try await installer.uninstall()
            try await installer.recordHost.remove()
            if installer.shell.host != nil {
                try await installer.shell.remove("\(self.old.hostDirectory)/pki")
            }
        }
        return notes
    }

    /// A sentence for each way in which the cluster still differs from the file.
    var notes: [String] {
        let (cluster, file) = (self.new, self.new.original)
        // A second voter would stop the cluster until it has joined.
        let asLearner = cluster.voters.count == 1 ? " --learner, and then promote it" : ""
        var notes = file.members.filter { cluster[$0.name] == nil }.map {
            "note: \($0.name) is in the file, but is not a member; add it with tern add \($0.name) -c \(cluster.name)\(asLearner)."
                + " It will serve at \($0.advertiseClientURL), from \($0.dataDirectory)"
        }
        for member in cluster.members {
            guard let described = file[member.name] else {
                notes.append("note: \(member.name) is not in the file, and stays a member")
                continue
            }
            let (store, wanted) = (cluster.store(of: member), file.store(of: described))
            let isCopied = cluster.executable(of: member) != store.binary
            if member.nextStore != nil { continue }
            if store.binary != wanted.binary {
                notes.append(
                    "note: \(member.name) stays on \(store.binary), to which it was upgraded"
                )
            } else if isCopied, let version = store.version, version != wanted.version {
                notes.append(
                    "note: \(member.name) stays on version \(version), to which it was upgraded"
                )
            } else if self.getsNewCopy(member), let version = store.version {
                notes.append("note: \(member.name) gets version \(version) for its next start")
            }
        }
        return notes
    }
}
