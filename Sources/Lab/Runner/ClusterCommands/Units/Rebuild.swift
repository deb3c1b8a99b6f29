import ClusterModel
import Clusters
import Faults
import Launchers
import Planning
import Platform
import Supervision

/// Restores an installed cluster from a snapshot of its members' own files.
struct Rebuild: Sendable {
    let directory: ClusterDirectory
    var progress: @Sendable (String) -> Void = { _ in }

    /// Throws if the restore would be refused, which must be known before any member stops.
    static func check(_ cluster: ResolvedCluster, without lostHosts: [String] = []) async throws {
        try SnapshotFromFiles.checkPrograms()
        for member in cluster.members where !lostHosts.contains(member.host) {
            let shell = cluster.shell(of: member)
            if let obstacle = try await cluster.obstacleToDiscarding(
                member,
                on: shell,
                isRestore: true
            ) {
                throw ControlError(
                    "cannot rebuild \(member.name) on \(shell.name): \(obstacle)",
                    exitCode: 64
                )
            }
        }
    }

    /// Stops the sources, and gives all members the newest data of those.
    ///
    /// Members on lost hosts are removed.
    func run(from sources: [ResolvedMember], of units: UnitStatus) async throws -> FaultRecord {
        let (cluster, client) = (units.cluster, self.directory.client)
        try await Self.check(cluster, without: units.hosts.lostHosts)
        let file = "\(self.directory.path)/rebuild.db"
        defer { try? Files.remove(file) }
        self.progress(
            "stopping \(sources.map(\.name).joined(separator: ", ")), and copying the data"
        )
        try await client.send(.stop(members: sources.map(\.name)))
        let source = try await SnapshotFromFiles(of: cluster, in: self.directory).save(
            from: sources,
            to: file
        )
        self.progress("rebuilding the cluster from the data of \(source)")
        let isForced = !units.lostMembers.isEmpty
        return try await client.perform(
            Fault(.restore, .restore(file: file, bump: 0), isForced: isForced)
        )
    }

    /// Does the work of `force-new-cluster`.
    ///
    /// The caller has the hosts' lock.
    func run(from survivor: Target, isForced: Bool) async throws -> FaultRecord {
        let client = try await self.directory.runningClient()
        let units = try await UnitStatus(of: self.directory)
        guard units.cluster.keepsRecord, let member = units.cluster["\(survivor)"],
            !units.unusableMembers.contains(member.name)
        else {
            throw ControlError(
                "force-new-cluster needs the name of a member that has its data, a host that answers, and a rendered unit",
                exitCode: 64
            )
        }
        let status = try await client.status()
        let lost = units.lostMembers.map(\.name)
        if let name = units.observation(with: status).membersBeyondControl.first {
            throw ControlError(
                "\(name) answers and ssh does not reach its host, so it could go on as a second cluster; retry when"
                    + " ssh works again, or stop it by other means"
            )
        }
        guard isForced || lost.isEmpty else {
            throw ControlError(
                "the hosts of \(lost.joined(separator: ", ")) cannot be reached, and those members may still serve; retry"
                    + " when ssh works again, or add --force to remove them, and lose the writes that \(member.name) lacks"
            )
        }
        guard isForced || status.leader.isEmpty && status.cannotSee == nil else {
            throw ControlError(
                "the members may have a quorum, and the writes that \(member.name) lacks would be lost; use --force to skip this check"
            )
        }
        return try await self.run(from: [member], of: units)
    }
}
