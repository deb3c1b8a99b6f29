import Launchers
import YAMLFiles
import Basics
import Chaos
import ClusterModel
import Clusters
import EtcdAPI
import Faults
import TerminalText

extension ClusterAdmin {
    private static let compatibility = ResolvedMember.compatibilitySetting
    /// The spelling tells it from a flag of the user, also in a resumed upgrade.
    private static let snapshotAtOnce = ServerFlag("snapshot-count", "0x1")

    /// Throws unless a store can take the place of each of these members.
    func checkUpgrade(
        of members: [ResolvedMember],
        to store: MemberStore,
        downgradedTo target: MinorVersion? = nil
    ) async throws {
        let cluster = await self.roster.cluster
        let current = if let target { target } else { try await self.clusterVersion() }
        for member in members {
            func refusal(_ reason: String) -> ControlError {
                ControlError(
                    "cannot \(target == nil ? "upgrade" : "downgrade") \(member.name): \(reason)",
                    exitCode: 64
                )
            }
            let changed = Self.member(member, of: cluster, running: store, clusterVersion: current)
            if let objection = try await self.objection(of: store, to: changed) {
                throw refusal("\(store.binary) rejects its flags: \(objection)")
            }
            do { try await self.host.copyProgram(of: changed, isTrial: true) } catch {
                throw refusal("\(error)")
            }
            if store.kind == .tern, let version = MinorVersion(changed.setting(Self.compatibility)),
                version < current
            {
                throw refusal(
                    "its \(Self.compatibility) is \(version), but the cluster is at version \(current)"
                )
            }
            if !self.isOwnedByRun, cluster.hasLastingUnits,
                let installer = await self.installer(of: member),
                let override = await HostComparison(installer).overrideText(of: member.name)
            {
                throw refusal(override)
            }
            guard store.kind == .etcd, let version = MinorVersion(store.version) else { continue }
            let step = ReleaseStep(from: current, to: version)
            guard step != .back else {
                let advice =
                    if current.minor >= 6 {
                        "use tern downgrade to go back by one minor version"
                    } else {
                        "give --binary with the path of etcd \(current) or 3.\(current.minor + 1), or \(Self.restoreAdvice)"
                    }
                throw refusal(
                    "etcd \(version) cannot join a cluster at version \(current); \(advice)"
                )
            }
            guard step != .tooFar else {
                throw refusal(
                    "a cluster at version \(current) can go up only one minor version, not to \(version)"
                )
            }
            guard cluster.store(of: member).kind == .tern else { continue }
            if version.minor >= 6, await self.hasV2Keys(member) {
                throw refusal(
                    "etcd \(version) does not start with API v2 keys or users; delete them first"
                )
            }
            let ternctl = member.isLocal ? try Ternctl.path() : "ternctl"
            do { _ = try await self.host.files(of: member).run(ternctl, ["version"]) } catch {
                throw refusal("converting its data needs ternctl on \(member.host)")
            }
        }
    }

    /// A store's complaint about a member's flags, from the machine that has the binary.
    private func objection(of store: MemberStore, to member: ResolvedMember) async throws -> String?
    {
        guard !member.isLocal, await self.roster.cluster.copiesBinary != true else {
            return try store.objection(to: member)
        }
        // etcd prints its objection first, and then its usage.
        let trial = ShellWord.line([store.binary] + store.trialArguments(for: member))
        let script = #"output=$(\#(trial) 2>&1) || printf '%s\n' "${output:-it fails}" | head -n 1"#
        let output = try await self.host.files(of: member).run("/bin/sh", ["-c", script])
        return output.split(separator: "\n").first.map(String.init)
    }

    /// Finds the store of an upgrade: on this machine, or on a member's host if binaries are not copied.
    func findStore(
        kind: StoreKind?,
        binary: String?,
        for member: ResolvedMember
    ) async throws -> MemberStore {
        guard !member.isLocal, await self.roster.cluster.copiesBinary != true else {
            return try MemberStore.find(kind: kind, binary: binary)
        }
        let path = binary ?? "/usr/bin/\(kind == .tern ? "ternd" : "etcd")"
        let output = try await self.host.files(of: member).run(path, ["--version"])
        return try MemberStore(binary: path, kind: kind, versionOutput: output)
    }

    /// Stops a member gracefully, converts its data if necessary, and starts it on the new store.
    func upgrade(_ member: ResolvedMember, _ pending: PendingOperation) async throws -> ProbeResult
    {
        guard let store = pending.store else {
            throw ControlError("\(pending.fault) has no store on record")
        }
        // A resumed upgrade may have no leader to ask.
        let version = (try? await self.clusterVersion()) ?? MinorVersion(pending.clusterVersion)
        await self.injector.claim(member.name, for: self.faultID)
        try await self.snapshotOldEntries(of: member, before: store)
        try await self.host.stop(member.name)
        let cluster = await self.roster.cluster
        if store.kind == .etcd, cluster.store(of: member).kind == .tern {
            try await self.migrateToEtcd(member, of: cluster, version: MinorVersion(store.version))
        }
        var changed = Self.member(member, of: cluster, running: store, clusterVersion: version)
        if pending.fault.kind == .downgrade, store.kind == .tern,
            let target = pending.clusterVersion
        {
            let variable = ResolvedMember.variable(for: Self.compatibility)
            changed.extraFlags.removeAll { $0.name == Self.compatibility }
            changed.environment =
                changed.environment.filter { $0.name != variable } + [
                    EnvironmentVariable(variable, target)
                ]
        }
        try await self.host.copyProgram(of: changed, isTrial: false)
        try await self.roster.update { $0.change(member.name) { $0 = changed } }
        let status: StatusResponse
        do { status = try await self.startAndCatchUp(changed) } catch let error as ControlError {
            guard pending.fault.kind == .upgrade,
                await self.canRevert(member, of: cluster, from: store),
                (try? await self.revert(member)) != nil
            else { throw error }
            throw ControlError(
                "\(error). \(member.name) serves on \(cluster.store(of: member).binary) again, and no further member was stopped"
            )
        }
        if cluster.protectsData, store.kind.has(.etcdRelease), status.version != store.version {
            throw ControlError(
                "\(member.name) answers as version \(status.version), but \(store.binary) is \(store.version ?? "another"); no other member was stopped"
            )
        }
        let name = StoreName.text("\(store.kind.rawValue) \(status.version)")
        let note =
            try await self.awaitClusterVersion() ? "" : "; the cluster version has not risen yet"
        return .result(member.name, "runs \(name) and has caught up\(note)")
    }

    /// Whether a member that has failed on a new store can return to its former one, and others depend on that.
    ///
    /// The cluster version, and with it the format of the data, rises only after the last member.
    private func canRevert(
        _ member: ResolvedMember,
        of cluster: ResolvedCluster,
        from store: MemberStore
    ) async -> Bool {
        let former = cluster.store(of: member)
        let isLast = !cluster.members.contains {
            $0.name != member.name && cluster.store(of: $0) == former
        }
        return await !self.roster.isEnded && cluster.protectsData && !isLast
            && former.kind == store.kind && former.binary != store.binary
    }

    private func revert(_ member: ResolvedMember) async throws {
        try await self.destroy(member.name)
        try await self.host.copyProgram(of: member, isTrial: false)
        try await self.roster.update { $0.change(member.name) { $0 = member } }
        _ = try await self.startAndCatchUp(member)
    }

    /// Restarts an etcd member so that it takes a Raft snapshot, if its log may have entries from before 3.6.
    private func snapshotOldEntries(
        of member: ResolvedMember,
        before store: MemberStore
    ) async throws {
        let cluster = await self.roster.cluster
        // Outside a run, the cluster file may have named an older release before.
        let hasOnlyNewEntries =
            self.isOwnedByRun
            && cluster.original.stores.allSatisfy {
                $0.kind.has(.etcdRelease) && MinorVersion($0.version)?.minor ?? 0 >= 6
            }
        guard ReleaseStep.needsSnapshot(from: cluster.store(of: member), to: store),
            !hasOnlyNewEntries
        else { return }
        var snapshotting = member
        snapshotting.extraFlags.append(Self.snapshotAtOnce)
        // etcd refuses a setting that is both a flag and a variable.
        snapshotting.environment.removeAll {
            $0.name == ResolvedMember.variable(for: Self.snapshotAtOnce.name)
        }
        try await self.host.stop(member.name)
        try await self.roster.update { $0.change(member.name) { $0 = snapshotting } }
        _ = try await self.startAndCatchUp(snapshotting)
        await self.injector.claim(member.name, for: self.faultID)
    }

    /// Converts a stopped member's data for etcd.
    ///
    /// If that is refused, the member is started as it was.
    private func migrateToEtcd(
        _ member: ResolvedMember,
        of cluster: ResolvedCluster,
        version: MinorVersion?
    ) async throws {
        let arguments =
            ["util", "migrate", "--to", "etcd", "--data-dir", member.dataDirectory]
            + (cluster.walDirectory(of: member).map { ["--wal-dir", $0] } ?? [])
            + (version.map { ["--target-version", "\($0)"] } ?? [])
        do {
            let files = try await self.host.files(of: member)
            _ = try await files.run(member.isLocal ? Ternctl.path() : "ternctl", arguments)
            if let owner = cluster.systemd.owner, cluster.usesSystemd {
                _ = try await files.run("chown", ["-R", owner] + cluster.storage(of: member))
            }
        } catch {
            _ = try await self.startAndCatchUp(member)
            throw ControlError("\(member.name) stays on ternd: \(error)")
        }
    }

    /// A member as it runs on another store.
    ///
    /// `ternd` takes over from etcd 3.4 or 3.5 reporting 3.5, which keeps the way back open.
    /// From a cluster at 3.7 it takes over reporting that version.
    private static func member(
        _ member: ResolvedMember,
        of cluster: ResolvedCluster,
        running store: MemberStore,
        clusterVersion: MinorVersion?
    ) -> ResolvedMember {
        var changed = member
        changed.extraFlags.removeAll { $0 == Self.snapshotAtOnce }
        let former = cluster.store(of: member)
        let variable = ResolvedMember.variable(for: Self.compatibility)
        let version = clusterVersion ?? MinorVersion(former.version)
        if store.kind == .etcd {
            changed.extraFlags.removeAll { $0.name == Self.compatibility }
            changed.environment.removeAll { $0.name == variable }
        } else if former.kind == .etcd, let minor = version?.minor, minor != 6,
            member.setting(Self.compatibility) == nil
        {
            changed.environment.append(EnvironmentVariable(variable, "3.\(max(5, minor))"))
        }
        (changed.store, changed.nextStore) = (nil, nil)
        if cluster.store(of: changed) != store { changed.store = store }
        return changed
    }
}
