import ClusterModel
import Clusters
import Faults
import Launchers

/// The hosts of a cluster with lasting units, before and after an operation.
extension ClusterAdmin {
    /// Finds the hosts that cannot be reached now, and corrects the unit files on the others.
    ///
    /// A host that has returned may lack changes, and may still run a member that was removed.
    func prepareHosts() async throws -> (lost: [String], changes: [ProbeResult]) {
        guard !self.isOwnedByRun else { return ([], []) }
        let cluster = await self.roster.cluster
        let hosts = try await HostComparison.all(of: cluster)
        await self.roster.launchers.systemd?.noteLostHosts(hosts.lostHosts)
        let changes = try await self.roster.directory.convergeUnits(of: cluster, on: hosts)
        return (hosts.lostHosts, changes.map { .result("tern", $0) })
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
        let files = try await self.host.files(of: member)
        let place = member.remoteHost.map { " on \($0)" } ?? ""
        // A package or a mount may have created the directory on another host.
        let data = member.isLocal ? member.dataDirectory : "\(member.dataDirectory)/member"
        if try await files.exists(data) {
            return "\(data)\(place) already exists; move it away, or choose another name"
        }
        guard let host = member.remoteHost else { return nil }
        cluster.members.append(member)
        return try await UnitInstaller(cluster, on: HostShell(host: host, isUser: false))
            .obstacleToStarting(member)
    }
}
