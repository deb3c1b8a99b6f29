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

    /// Throws if the restore would be refused; call it before stopping any member.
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

    /// Gives all members the newest data of the source, if the planner allows that.
    ///
    /// The caller must hold the hosts' lock.
    func run(
        from source: RestoreSource,
        isForced: Bool,
        with control: ProcessControl
    ) async throws -> FaultRecord {
        let units = control.units
        let usable = units.cluster.members.filter { !units.unusableMembers.contains($0.name) }
        let sources = usable.filter { member in
            if case .survivors(let names) = source { names.contains(member.name) } else { true }
        }
        var record: FaultRecord?
        let goal = ClusterGoal.restore(source, isForced: isForced)
        try await control.readingLogs(for: goal).reconcile(goal) { _ in
            record = try await self.run(from: sources, of: units, isForced: isForced)
        }
        guard let record else { preconditionFailure("a restore ended without a step") }
        return record
    }

    /// Members on lost hosts are removed.
    private func run(
        from sources: [ResolvedMember],
        of units: UnitStatus,
        isForced: Bool
    ) async throws -> FaultRecord {
        let (cluster, client) = (units.cluster, self.directory.client)
        try await Self.check(cluster, without: units.hosts.lostHosts)
        let file = "\(self.directory.path)/rebuild.db"
        defer { try? Files.remove(file) }
        // ternd refuses to start on the copy while any member of its cluster answers.
        // The supervisor refuses to stop the members of a pending operation.
        let notStopped = units.lostMembers.map(\.name) + (cluster.pendingOperation?.members ?? [])
        let sourceNames = sources.map(\.name)
        let others = cluster.members.map(\.name).filter { !(notStopped + sourceNames).contains($0) }
        // The sources receive writes until the others have stopped.
        let names = others + sourceNames
        self.progress("stopping \(names.joined(separator: ", ")), and copying the data")
        let source: String
        do {
            try await client.send(.stop(members: names))
            source = try await SnapshotFromFiles(of: cluster, in: self.directory).save(
                from: sources,
                to: file
            )
        } catch {
            try Task.checkCancellation()
            throw ControlError(
                "\(error). No data was replaced; tern up \(cluster.name) starts the stopped members again"
            )
        }
        self.progress("rebuilding the cluster from the data of \(source)")
        return try await client.perform(
            Fault(.restore, .restore(file: file, bump: 0), isForced: isForced)
        )
    }

    /// The source of `force-new-cluster`.
    static func source(_ survivor: Target, in units: UnitStatus) throws -> RestoreSource {
        let named =
            survivor == .all
            ? units.cluster.voters : units.cluster.members.filter { survivor == .member($0.name) }
        let usable = named.map(\.name).filter { !units.unusableMembers.contains($0) }
        guard units.cluster.keepsRecord, !usable.isEmpty else {
            throw ControlError(
                "force-new-cluster needs a member that has its data, a host that answers, and a rendered unit; give its name, or @all",
                exitCode: 64
            )
        }
        return .survivors(usable)
    }
}
