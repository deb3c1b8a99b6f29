package import ClusterModel
import Clusters
import LabPlatform
package import Launchers
import Platform

/// The state directory of an installed cluster is a cache of the record on its hosts.
extension ClusterDirectory {
    /// The user of this directory, in a lock and in a record.
    ///
    /// Those who share the directory also share its supervisor, and so count as one. The boot tells apart
    /// two machines with the same names.
    package var operatorName: String {
        let boot = (try? Files.readText("/proc/sys/kernel/random/boot_id"))?.prefix(8) ?? ""
        return "\(Machine.current().hostName) (\(self.realPath), boot \(boot))"
    }

    /// The catalog may have only a link.
    private var realPath: String { (try? Files.destination(ofLink: self.path)) ?? self.path }

    /// The record that this machine has last read or written.
    package var cachedRecord: ClusterRecord? {
        try? self.read(ClusterRecord.self, from: self.hostRecordPath)
    }

    /// The hosts that may have a record: those of the cached cluster, and those of a cluster file.
    private func recordHosts(with described: ResolvedCluster?) throws -> [RecordHost] {
        let cached = (try? self.cluster()).flatMap { $0.keepsRecord ? $0 : nil }
        var hosts: [RecordHost] = []
        for host in try [cached, described].compactMap(\.self).flatMap({ try $0.installers() })
        where !hosts.contains(where: { $0.shell.host == host.shell.host }) {
            hosts.append(host.recordHost)
        }
        return hosts
    }

    /// Brings the cache up to date, also from the hosts of a cluster file.
    package func refresh(describedAs described: ResolvedCluster? = nil) async throws {
        let records = try await self.recordHosts(with: described).records()
        if try await self.adoptNewest(of: records, describedAs: described) {
            try await self.cluster()?.installers().fetchSecrets()
        }
    }

    /// Runs `body` on an up-to-date cache, while no other operator changes the cluster.
    ///
    /// `described` is the cluster of a file, whose hosts may know more than this machine.
    package func withHostLock<Value>(
        describedAs described: ResolvedCluster? = nil,
        _ body: () async throws -> Value
    ) async throws -> Value {
        let hosts = try self.recordHosts(with: described)
        guard let name = described?.name ?? (try? self.cluster())?.name, !hosts.isEmpty else {
            return try await body()
        }
        return try await HostLock.holding(on: hosts, of: name, as: self.operatorName) {
            locked,
            records in
            _ = try await self.adoptNewest(of: records, describedAs: described)
            // The record may name further hosts, and those may have a newer one.
            let known = hosts.map(\.shell.host)
            guard try self.recordHosts(with: nil).allSatisfy({ known.contains($0.shell.host) })
            else {
                return try await self.withHostLock(describedAs: described, body)
            }
            if let cluster = try? self.cluster(), cluster.keepsRecord {
                try await locked.map { UnitInstaller(cluster, on: $0.shell) }.fetchSecrets()
            }
            return try await self.keepingSupervisor(body)
        }
    }

    /// An idle supervisor ends after a minute, but a command may copy data or wait for an answer for longer.
    private func keepingSupervisor<Value>(_ body: () async throws -> Value) async throws -> Value {
        let requests = Task {
            while true {
                try await Task.sleep(for: .seconds(20))
                _ = try? await self.client.status()
            }
        }
        defer { requests.cancel() }
        return try await body()
    }

    /// Returns whether the cache has changed.
    private func adoptNewest(
        of records: [ClusterRecord],
        describedAs described: ResolvedCluster?
    ) async throws -> Bool {
        let cached = self.cachedRecord
        var own = records
        if let cached {
            // A host that has left the cluster may belong to a namesake now.
            let others = records.filter { $0.isOfOtherCluster(than: cached) }
            if let meant = others.first(where: { described?.sharesHost(with: $0.cluster) == true })
            {
                throw Self.namesake(meant.cluster, of: cached.cluster)
            }
            own.removeAll(where: others.contains)
        }
        guard let record = ClusterRecord.newest(on: own, cached: cached) else { return false }
        guard record.cluster.formerUnits?.stage != .handedBack else {
            guard let known = try? self.cluster(), known.keepsRecord else { return false }
            try await self.detachSupervisor()
            for path in [self.clusterPath, self.hostRecordPath] { try Files.remove(path) }
            throw ControlError(
                "\(record.writer) has handed cluster \(known.name) back to its former units, so this machine has forgotten it",
                exitCode: 64
            )
        }
        // A supervisor writes to the hosts first, and to the cache a moment later.
        if self.isSupervised, record.writer == self.operatorName { return false }
        let previous = try? self.cluster()
        let hasClientFiles = described?.members.flatMap { $0.client?.named ?? [] }.allSatisfy {
            Files.exists($0.path)
        }
        let sources = hasClientFiles == true ? [described, previous] : [previous, described]
        let cluster = try self.localised(record).withClients(of: sources.compactMap(\.self))
        guard record != cached || cluster != previous else { return false }
        try await self.detachSupervisor()
        try Files.makeDirectories(self.path)
        let isOtherInstallation = cached.map { $0.id != record.id } ?? false
        if isOtherInstallation {
            // A CA's key may have no other copy.
            _ = try await LocalFiles().moveAside(self.secretsPath)
            try Files.remove(self.consentPath)
        }
        if record.hasServed {
            try Files.remove(self.firstStartPath)
        } else if previous == nil || isOtherInstallation {
            // The marks on the hosts will tell if it has served since.
            try Files.writeAtomically([], to: self.firstStartPath)
        }
        try self.removeOwn(self.unitsPath)
        try self.writeUnits(of: cluster, source: ResolvedCluster.recordName)
        try self.write(cluster)
        try self.write(record, to: self.hostRecordPath)
        return true
    }

    /// The cluster of a record with the paths of this machine, as far as the units do not depend on them.
    private func localised(_ record: ClusterRecord) throws -> ResolvedCluster {
        var cluster = record.cluster
        if let local = cluster.localMembers.first {
            let here = RecordHost(
                of: cluster,
                on: HostShell(host: nil, isUser: cluster.launcher == .systemdUser)
            )
            guard record.machine == Machine.current().hostName || Files.exists(here.path) else {
                throw ControlError(
                    "\(local.name) runs on \(record.machine) without ssh, so manage cluster \(cluster.name) from there",
                    exitCode: 64
                )
            }
        } else if record.writer != self.operatorName {
            cluster.stateDirectory = self.realPath
        }
        return cluster
    }

    /// Writes the next record to the hosts that can be reached.
    ///
    /// The caller has their lock. `former` is the cluster that a file is about to change.
    ///
    /// It must precede the change that it describes, so that any operator can complete that change.
    package func publish(
        _ cluster: ResolvedCluster,
        replacing former: ResolvedCluster? = nil,
        on shells: [HostShell]? = nil
    ) async throws {
        let cached = self.cachedRecord
        guard cluster.keepsRecord, cached == nil || cluster != (try? self.cluster()) else { return }
        try await self.writeRecord(of: cluster, former: cached?.former ?? former, on: shells)
    }

    /// Drops the former flags and variables from the record, once no member runs with old settings.
    package func forgetFormerFlags() async throws {
        guard self.cachedRecord?.former != nil, let cluster = try self.cluster() else { return }
        let hosts = try await HostComparison.all(of: cluster, isBrief: true)
            .filter { $0.failure == nil || !$0.installer.isFormer }
        guard hosts.allSatisfy({ $0.failure == nil && $0.outdatedMembers.isEmpty }) else { return }
        try await self.writeRecord(of: cluster, former: nil, on: hosts.map(\.installer.shell))
    }

    private func writeRecord(
        of cluster: ResolvedCluster,
        former: ResolvedCluster?,
        on shells: [HostShell]?
    ) async throws {
        let record = ClusterRecord(
            cluster,
            hasServed: self.hasServed,
            restoredRevision: cluster.pendingOperation?.restoredRevision,
            former: former,
            after: self.cachedRecord,
            by: self.operatorName
        )
        let draft = "\(self.hostRecordPath).draft"
        try Files.makeDirectories(self.path)
        try self.write(record, to: draft)
        defer { try? Files.remove(draft) }
        let tasks = try (shells ?? cluster.installers().map(\.shell)).map { shell in
            let host = RecordHost(of: cluster, on: shell)
            return Task { try await host.write(record, from: draft, over: record.number - 1) }
        }
        var isWritten = false
        var failure: any Error = ControlError(
            "no host of cluster \(cluster.name) can be reached; retry when ssh works again"
        )
        for task in tasks {
            switch await task.result {
            case .success(true): isWritten = true
            case .success(false): throw Self.overtaken(cluster)
            case .failure(let error): failure = error
            }
        }
        guard isWritten else { throw failure }
        try self.write(cluster)
        try LocalFiles().move(draft, to: self.hostRecordPath)
    }

    /// Gives the current record to the hosts that lack it, and a first one to a cluster of release 0.5.0.
    func repairRecords(of cluster: ResolvedCluster, on hosts: [HostComparison]) async throws {
        let reached = hosts.filter { $0.failure == nil }
        guard cluster.keepsRecord, !reached.isEmpty else { return }
        guard let record = self.cachedRecord else {
            return try await self.publish(cluster, on: reached.map(\.installer.shell))
        }
        guard ClusterRecord.newest(on: reached.compactMap(\.record), cached: record) == record
        else {
            throw Self.overtaken(cluster)
        }
        for host in reached where host.record != record {
            _ = try await host.installer.recordHost.write(
                record,
                from: self.hostRecordPath,
                over: record.number
            )
        }
    }

    package static func namesake(
        _ other: ResolvedCluster,
        of known: ResolvedCluster
    ) -> ControlError {
        func hosts(of cluster: ResolvedCluster) -> String {
            Set(cluster.members.map { $0.remoteHost ?? "this machine" }).sorted().joined(
                separator: ", "
            )
        }
        return ControlError(
            "the name \(known.name) means the cluster on \(hosts(of: known)) here, and the one on \(hosts(of: other)) is"
                + " another; manage that from a state directory of its own, by setting XDG_STATE_HOME",
            exitCode: 64
        )
    }

    static func overtaken(_ cluster: ResolvedCluster) -> ControlError {
        ControlError(
            "another operator is changing cluster \(cluster.name); retry when that has ended"
        )
    }
}
