import Basics
import ClusterModel
import Clusters
import Faults
import Launchers

/// The hosts of a cluster with lasting units, before and after an operation.
extension ClusterAdmin {
    /// Runs an operation while no other operator changes an installed cluster.
    func withHostLock<Value>(_ body: () async throws -> Value) async throws -> Value {
        let (cluster, directory) = (await self.roster.cluster, self.roster.directory)
        guard cluster.keepsRecord, !self.isOwnedByRun else { return try await body() }
        let hosts = await self.roster.connectedShells.map { RecordHost(of: cluster, on: $0) }
        return try await HostLock.holding(on: hosts, of: cluster.name, as: directory.operatorName) {
            locked,
            records in
            let cached = directory.cachedRecord
            let newest = ClusterRecord.newest(on: records, cached: cached)
            guard newest == cached || newest?.writer == directory.operatorName else {
                throw ClusterDirectory.overtaken(cluster)
            }
            try await locked.map { UnitInstaller(cluster, on: $0.shell) }.fetchSecrets()
            return try await body()
        }
    }

    /// The installer of a member's host; nil unless systemd runs it.
    func installer(of member: ResolvedMember) async -> UnitInstaller? {
        guard let shell = await self.roster.launchers.systemd?.files(of: member) as? HostShell
        else {
            return nil
        }
        return UnitInstaller(await self.roster.cluster, on: shell)
    }

    /// Examines the hosts, and corrects the unit files on those that can be reached.
    ///
    /// A host that has returned may lack changes, and may still run a member that was removed.
    func prepareHosts() async throws -> (hosts: [HostComparison], changes: [ProbeResult]) {
        guard !self.isOwnedByRun else { return ([], []) }
        let cluster = await self.roster.cluster
        let hosts = try await HostComparison.all(of: cluster)
        await self.roster.launchers.systemd?.noteLostHosts(hosts.lostHosts)
        let changes = try await self.roster.directory.convergeUnits(of: cluster, on: hosts)
        return (hosts, changes.map { .result("tern", $0) })
    }

    /// Gives every host with a member its timer, and takes it from every other host.
    func convergeHosts() async -> [ProbeResult] {
        guard !self.isOwnedByRun else { return [] }
        let cluster = await self.roster.cluster
        do {
            let hosts = try await HostComparison.all(of: cluster)
            var changes = try await self.roster.directory.convergeUnits(of: cluster, on: hosts)
            for host in hosts { changes += try await host.startUnits() }
            return changes.map { .result("tern", $0) }
        } catch {
            return [
                .result(
                    "tern",
                    "failed in \(error); then run tern up \(cluster.name)",
                    passed: false
                )
            ]
        }
    }

    /// The reason why a new member could not run on its host; nil if it can.
    func obstacleToAdding(_ name: String, lostHosts: [String]) async throws -> String? {
        var cluster = await self.roster.cluster
        let member =
            cluster.describedMember(name)
            ?? cluster.newMember(name, like: cluster.model(avoiding: lostHosts), ports: nil)
        guard !lostHosts.contains(member.host) else {
            return
                "its host \(member.host) cannot be reached; retry when ssh works again, or give it another"
                + " host in the cluster file and apply the file"
        }
        if let other = cluster.describedMember(name).flatMap(cluster.member(collidingWith:)) {
            return
                "the cluster file gives it a port or the directory of \(other.name); choose another"
                + " name, or change its entry and apply the file"
        }
        let scheme = member.advertisePeerURL.scheme
        if !cluster.members.contains(where: { $0.advertisePeerURL.scheme == scheme }) {
            return
                "its peer URL \(member.advertisePeerURL) has another scheme than those of all members; set scheme"
                + " in the cluster file, and apply the file"
        }
        let files = try await self.host.files(of: member)
        let place = member.remoteHost.map { " on \($0)" } ?? ""
        // A package or a mount may have created the directory of an installed or remote member.
        let mayExist = cluster.protectsData || !member.isLocal
        let data = mayExist ? "\(member.dataDirectory)/member" : member.dataDirectory
        if try await files.exists(data) {
            return "\(data)\(place) already exists; move it away, or choose another name"
        }
        if let obstacle = ClusterSecrets(cluster).obstacleToIssuing { return obstacle }
        guard let host = member.remoteHost else { return nil }
        cluster.members.append(member)
        let installer = UnitInstaller(cluster, on: HostShell(host: host, isUser: false))
        if let obstacle = try await installer.obstacleToStarting(member) { return obstacle }
        if let obstacle = try await installer.obstacleToEntering(member) { return obstacle }
        if let obstacle = try await installer.obstacleToListening(member) { return obstacle }
        return try await self.obstacleToJoining(member, of: cluster)
    }

    /// The reason why the release on a new member's host does not fit the cluster; nil if it does.
    private func obstacleToJoining(
        _ member: ResolvedMember,
        of cluster: ResolvedCluster
    ) async throws -> String? {
        let binary = cluster.store(of: member).binary
        guard cluster.store(of: member).kind.has(.etcdRelease), cluster.copiesBinary != true,
            let current = try? await self.clusterVersion(),
            let found = MinorVersion(
                try await self.findStore(kind: nil, binary: binary, for: member).version
            ),
            [.back, .tooFar].contains(ReleaseStep(from: current, to: found))
        else { return nil }
        return
            "\(binary) on \(member.host) has version \(found), and the cluster \(current); install that there"
    }
}

extension Fault {
    /// Whether it is an operation that must not overlap another operator's.
    var needsHostLock: Bool {
        if case .backup = self.operation { return false }
        return self.operation != nil
    }
}
