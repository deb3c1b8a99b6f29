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
        try await self.askingIfNeeded(to: "Stop") { hasConsent in
            try await self.withControl { control in
                try await control.reach(.stop(ordered, hasConsent: hasConsent))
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
        guard self.checksRestart(of: names, in: cluster) else {
            try await StartedMembers(names, of: client).restart().forEach(note)
            return try await Self.rows(names, of: client)
        }
        try await self.askingIfNeeded(to: "Restart") { hasConsent in
            let downtime: ClusterGoal.Downtime = hasConsent ? .ifUnavoidable : .afterConsent
            try await self.withControl(note: note) { control in
                try await control.reach(.restart(names, isForced ? .forced : downtime)) { step in
                    try await self.restart(step, with: control, isForced: isForced)
                }
            }
        }
        return try await Self.rows(names, of: client)
    }

    /// Restarts of a lab cluster, and of other processes than members, happen as they are asked for.
    func checksRestart(of names: [String], in cluster: ResolvedCluster?) -> Bool {
        self.directory.isInstalled && names.allSatisfy { cluster?[$0] != nil }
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
    ///
    /// The question comes between two attempts, so that it holds no lock.
    private func askingIfNeeded(
        to verb: String,
        _ attempt: (_ hasConsent: Bool) async throws -> Void
    ) async throws {
        do {
            try await attempt(self.isClusterNamed || !self.directory.isInstalled)
        } catch let need as ConsentNeeded {
            guard let cluster = try self.directory.cluster() else { return }
            let members = need.members.joined(separator: ", ")
            try self.consent.require(
                "\(verb) \(members), which leaves the installed cluster \(cluster.name) without a quorum",
                on: cluster
            )
            try await attempt(true)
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
