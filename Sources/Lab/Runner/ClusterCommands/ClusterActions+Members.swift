import ClusterModel
import Clusters
import Faults
import Launchers
import Planning
import Supervision

/// `tern start`, `tern stop` and `tern restart`.
extension ClusterActions {
    package func start(
        _ targets: [String],
        note: @escaping (String) -> Void
    ) async throws -> MemberResult {
        let client = try await self.directory.runningClient()
        let names = try await client.status().members(
            meantBy: targets,
            whoAre: .down,
            in: self.directory.cluster()
        )
        try await self.withControl(note: note) { try await $0.reach(.start(names)) }
        return try await Self.rows(names, of: client)
    }

    package func stop(_ targets: [String]) async throws -> MemberResult {
        try self.consent.requireToStop(in: self.directory)
        let client = try await self.directory.runningClient()
        let cluster = try self.directory.cluster()
        let names = try await client.processes(meantBy: targets, in: cluster)
        // An apiserver needs its member until it has shut down.
        let components = (cluster?.componentNames ?? []).reversed().filter(names.contains)
        let ordered = components + names.filter { !components.contains($0) }
        let goal = ClusterGoal.stop(ordered, hasConsent: self.mayEndQuorum)
        try await self.askingIfNeeded(to: "Stop", goal) { goal in
            try await self.withControl { control in
                try await control.reach(goal)
                for host in control.units.hosts { try await host.installer.noteStop(of: names) }
            }
        }
        return try await Self.rows(names, of: client)
    }

    /// With `isForced`, an installed cluster may lose its quorum.
    package func restart(
        _ targets: [String],
        isForced: Bool = false,
        note: @escaping (String) -> Void
    ) async throws -> MemberResult {
        try self.consent.requireToStop(in: self.directory)
        let client = try await self.directory.runningClient()
        let cluster = try self.directory.cluster()
        let names = try await client.processes(meantBy: targets, in: cluster)
        let goal = try await self.goal(toRestart: names, in: cluster, isForced: isForced)
        try await self.askingIfNeeded(to: "Restart", goal) { goal in
            try await self.withControl(note: note) { control in
                _ = try await control.reach(goal) { step in
                    guard case .restartUnchecked = goal else {
                        return try await self.restart(step, with: control, isForced: isForced)
                    }
                    try await StartedMembers([step.member], of: client).restart().forEach(note)
                }
            }
        }
        return try await Self.rows(names, of: client)
    }

    /// Restarts of a lab cluster, and of other processes than members, happen as they are asked for.
    func goal(
        toRestart names: [String],
        in cluster: ResolvedCluster?,
        isForced: Bool
    ) async throws -> ClusterGoal {
        if self.directory.isInstalled, names.allSatisfy({ cluster?[$0] != nil }) {
            return .restart(names, isForced ? .forced : .afterConsent)
        }
        // All are known before any is touched.
        let known = try await self.directory.client.status().processes.map(\.member)
        if let unknown = names.first(where: { !known.contains($0) }) {
            throw LaunchError.unknownMember(unknown, known: known)
        }
        return .restartUnchecked(names)
    }

    /// A member goes to another store through an upgrade, which prepares it.
    private func restart(
        _ step: PlannedStep.Restart,
        with control: ProcessControl,
        isForced: Bool
    ) async throws {
        let (cluster, name) = (control.units.cluster, step.member)
        guard let store = cluster[name]?.nextStore else {
            return try await control.restartAndWait(step)
        }
        let operation = ClusterOperation.upgrade([.member(name)], store: nil, binary: store.binary)
        try await self.directory.client.perform(
            Fault(.upgrade, operation, isForced: isForced || !cluster.hasRoom(toLose: [name]))
        )
    }

    /// Ending the quorum of an installed cluster needs its name or the user's consent.
    private var mayEndQuorum: Bool { self.isClusterNamed || !self.directory.isInstalled }

    /// The question comes between two attempts, so that it holds no lock.
    private func askingIfNeeded(
        to verb: String,
        _ goal: ClusterGoal,
        _ attempt: (ClusterGoal) async throws -> Void
    ) async throws {
        do { try await attempt(goal) } catch let need as ConsentNeeded {
            guard let cluster = try self.directory.cluster() else { return }
            let members = need.members.joined(separator: ", ")
            if !self.mayEndQuorum {
                try self.consent.require(
                    "\(verb) \(members), which leaves the installed cluster \(cluster.name) without a quorum",
                    on: cluster
                )
            }
            for goal in need.goals { try await attempt(goal) }
        }
    }

    /// Runs `body` under the hosts' lock, if the cluster has one.
    @discardableResult
    func withControl<Value>(
        note: @escaping (String) -> Void = { _ in },
        _ body: (ProcessControl) async throws -> Value
    ) async throws -> Value {
        try await self.directory.withHostLock {
            // The lock may have brought a newer record, and so ended the supervisor.
            _ = try await self.directory.runningClient()
            let units = try await UnitStatus(of: self.directory)
            return try await body(
                ProcessControl(directory: self.directory, units: units, progress: note)
            )
        }
    }
}
