import Launchers
import Basics
import ClusterModel
import LabPlatform
import Platform

extension ClusterDirectory {
    /// The cluster's name, as its directory is called in the catalog.
    package var name: String {
        self.path.split(separator: "/").last.map(String.init) ?? self.path
    }

    /// Lines to append for a cluster that is down; empty unless its timer has left a backup.
    var recoveryAdvice: String {
        guard let cluster = try? self.cluster(), cluster.backsUpLocally,
            Files.isLink(cluster.latestBackupPath)
        else { return "" }
        guard !cluster.isOrWasInstalled else {
            return
                "\nIf its data is lost, run tern units install \(self.name), and then tern restore @latest"
        }
        let password =
            cluster.users == nil
            ? "" : "\nSet TERN_ROOT_PASSWORD to the content of \(self.secretsPath)/root.password"
        return """

            Only if its data is lost, return to the last backup, which drops all later writes.
            Copy it with cp -L, because tern down -v may delete it:
              \(cluster.latestBackupPath)\(password)
            Then run tern down \(self.name) -v, and tern up CLUSTER-FILE --data COPY
            """
    }

    /// Brings the cached record up to date, and throws if this release cannot use the cluster now.
    func prepareForLogin() async throws {
        try await self.refresh()
        try self.checkIsNotBetweenUnits()
        try await self.detachOtherProgram()
        try self.checkSupervisorRelease()
    }

    /// Throws unless the cluster has a supervisor.
    func checkIsUp() throws(ControlError) {
        switch self.supervision() {
        case .running:
            return
        case .stale where (try? self.cluster())?.usesSystemd == true:
            throw ControlError(
                "the supervisor of \(self.name) was killed; its members still run, and their hosts end"
                    + " the faults; attach with tern up \(self.name), or stop them with tern down \(self.name)"
            )
        case .stale:
            throw ControlError(
                "the supervisor of \(self.name) was killed; run tern up \(self.name) to restart"
                    + " the cluster, or tern down \(self.name) to clean up"
            )
        case .none:
            throw ControlError(
                "cluster \(self.name) is down; start it with tern up \(self.name)\(self.recoveryAdvice)",
                exitCode: 64
            )
        }
    }
}

extension ClusterDirectory {
    /// Whether the cluster's units stay on their hosts, with or without a supervisor.
    package var isInstalled: Bool { (try? self.cluster())?.isInstalled == true }

    package var isSupervised: Bool { if case .running = self.supervision() { true } else { false } }

    /// Says what became of a supervisor that has stopped answering, once it has had time to clean up.
    package func awaitSupervisorEnd() async -> String {
        await pollUntil(within: .seconds(2)) { !self.isSupervised }
        return switch self.supervision() {
        case .none: "cluster \(self.name) is down"
        case .stale: "the supervisor of cluster \(self.name) was killed"
        case .running: "the connection to the supervisor of cluster \(self.name) was lost"
        }
    }

    /// Waits while a supervisor holds the lock without a record, as while it connects to the hosts or exits.
    package func awaitStartingSupervisor() async throws {
        guard Files.exists(self.lockPath) else { return }
        try await pollUntil(within: .seconds(60)) {
            try self.isSupervised || FileLock.take(self.lockPath) != nil
        }
    }

    package func checkIsNotBetweenUnits() throws {
        guard (try? self.cluster())?.isBetweenUnits == true else { return }
        throw ControlError(
            "the move of cluster \(self.name) between its former units and the lab's is unfinished; run tern up"
                + " \(self.name) for the lab's, or tern units uninstall \(self.name) --hand-back for the former"
        )
    }

    /// Ends the idle supervisor of an installed cluster if it runs another `tern`, as after an upgrade.
    ///
    /// It would write the units of its own release.
    private func detachOtherProgram() async throws {
        guard self.isInstalled, case .running(let record) = self.supervision(),
            let program = try? Files.destination(ofLink: "/proc/\(record.supervisor.pid)/exe"),
            program != (try? Executables.current()), try self.cluster()?.pendingOperation == nil,
            (try? await self.client.status().activeFaults.isEmpty) == true
        else { return }
        try await self.detachSupervisor()
    }

    /// The requests to a supervisor differ between releases, except for the one that ends it.
    private func checkSupervisorRelease() throws(ControlError) {
        guard case .running(let record) = self.supervision(), record.release != Release.number
        else { return }
        let remedy =
            self.isInstalled
            ? "let its faults and operations end, or cut them short with kill \(record.supervisor.pid),"
                + " which leaves the members running"
            : "restart the cluster with tern down \(self.name) and tern up \(self.name), which keep its data"
        throw ControlError("another release of Tern supervises cluster \(self.name); \(remedy)")
    }

    /// Ends the supervisor of a cluster under systemd, and with it the faults.
    ///
    /// The members keep running.
    package func detachSupervisor() async throws {
        try await self.awaitStartingSupervisor()
        guard case .running(let record) = self.supervision() else { return }
        // Any other supervisor would stop its members first.
        if self.isInstalled {
            _ = try? await self.client.send(.down(isOrderly: true))
            await pollUntil(within: .seconds(2), every: .milliseconds(5)) {
                !record.supervisor.isAlive
            }
        }
        guard record.supervisor.isAlive else { return }
        ProcessTable.kill(record.supervisor)
        guard await pollUntil(within: .seconds(5), { !record.supervisor.isAlive }) else {
            throw ControlError(
                "the supervisor of \(record.cluster) (pid \(record.supervisor.pid)) did not exit"
            )
        }
        try self.cleanUpAfterDeath(of: record)
    }

    func startSupervisorIfNone() async throws {
        try await self.awaitStartingSupervisor()
        if case .stale(let record) = self.supervision() { try self.cleanUpAfterDeath(of: record) }
        guard !self.isSupervised else { return }
        do {
            _ = try await SupervisorProcess.start(in: self, ownership: .onDemand)
        } catch is SupervisorNotNeeded {
            // Another command was faster, and the login finds out what it has done.
        }
    }
}
