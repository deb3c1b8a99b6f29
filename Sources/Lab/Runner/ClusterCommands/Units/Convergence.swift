import ClusterModel
import Clusters
import Faults
import LabPlatform
import Launchers
import Planning
import Supervision

/// Makes a supervised cluster run as its record says.
///
/// It corrects the unit files, starts what is stopped, and restarts the members with old settings. It keeps
/// the quorum, deletes no data, and changes neither the members nor the release of a running one.
struct Convergence: Sendable {
    let directory: ClusterDirectory
    let timeout: Duration
    /// What to do when the time is over.
    let timeoutAdvice: String
    /// Whether it also starts the members that an operator has stopped.
    let startsStopped: Bool
    let progress: @Sendable (String) -> Void

    private var client: ControlClient { self.directory.client }

    /// Does all that is possible before it throws for a lost host or lost data.
    func run() async throws {
        var units = try await UnitStatus(of: self.directory, isBrief: false)
        try await self.client.noteLostHosts(of: units)
        if let deletion = units.deletion { throw ControlError(deletion) }
        try await self.checkCanBegin(units)
        try await self.directory.convergeUnits(of: units.cluster, on: units.hosts).forEach(
            self.progress
        )
        do {
            let peers = PeerChange(directory: self.directory, progress: self.progress)
            if try await peers.complete(
                with: self.control(units),
                startsStopped: self.startsStopped
            ) {
                units = try await UnitStatus(of: self.directory, isBrief: false)
            }
            try await self.startMembers(units)
        } catch {
            // Backups matter most when a member fails to start.
            try? await self.startTimers(units)
            throw error
        }
        try await self.startTimers(units)
        try await self.restartOutdatedMembers(units)
        for host in units.hosts { try await host.installer.writePassword() }
        try await self.directory.forgetFormerFlags()
    }

    /// What `run` would do on these hosts, which may be compared with a changed file.
    func plan(on units: UnitStatus) async throws -> ChangePlan {
        if let deletion = units.deletion { throw ControlError(deletion) }
        let moved = units.cluster.members.filter { $0.formerPeerURL != nil }.map(\.name)
        let outdated = units.hosts.flatMap(\.membersToRestart).filter { !moved.contains($0) }
        var plan = try await self.control(units).plan([
            .restart(moved, .ifUnavoidable), .startAll(includingStopped: self.startsStopped),
            .restart(outdated, .never),
        ])
        plan.steps = units.hosts.flatMap(\.plannedChanges) + plan.steps
        return plan
    }

    private func startTimers(_ units: UnitStatus) async throws {
        let tasks = units.hosts.map { host in Task { try await host.startUnits() } }
        try await tasks.values().joined().forEach(self.progress)
    }

    private func checkCanBegin(_ units: UnitStatus) async throws {
        if let pending = units.cluster.pendingOperation {
            let isRunning = try await self.client.status().activeFaults.contains {
                $0.fault.kind == pending.fault.kind
            }
            throw ControlError(
                isRunning
                    ? "\(pending.fault) is in progress; retry when it has finished"
                    : "\(pending.fault) has failed; remove the cause and retry, or \(units.cluster.advice(toReach: .restore(.backup, isForced: false)))"
            )
        }
        if let unknown = units.hosts.first(where: { $0.failure != nil && !$0.isLost }) {
            throw ControlError("\(unknown.unitWarnings.joined()); nothing was started")
        }
    }

    private func control(_ units: UnitStatus) -> ProcessControl {
        ProcessControl(
            directory: self.directory,
            units: units,
            timeout: self.timeout,
            timeoutAdvice: self.timeoutAdvice,
            progress: self.progress
        )
    }

    private func startMembers(_ units: UnitStatus) async throws {
        var control = self.control(units)
        control.announcesStarts = true
        try await control.reach(.startAll(includingStopped: self.startsStopped))
    }

    private func restartOutdatedMembers(_ before: UnitStatus) async throws {
        guard before.hosts.contains(where: { !$0.outdatedMembers.isEmpty }) else { return }
        var control = self.control(try await UnitStatus(of: self.directory))
        try await pollUntil(within: .seconds(5)) { try await !self.client.status().leader.isEmpty }
        control.knownAlarms = try await self.client.status().alarms
        try await control.reach(.restart(control.units.hosts.flatMap(\.membersToRestart), .never)) {
            [control] step in
            self.progress("restarting \(step.member) with its new settings")
            do { try await control.restartAndWait(step) } catch let error as SettingsReverted {
                throw await self.explained(error, ofRestarting: step.member)
            } catch let error as ControlError {
                throw await self.explained(error, ofRestarting: step.member)
            }
        }
    }

    private func explained(_ error: any Error, ofRestarting name: String) async -> ControlError {
        // The lock expires while this machine is suspended.
        if let units = try? await UnitStatus(of: self.directory), units.isOvertaken {
            return ControlError(
                "another operator took over during the restart of \(name); see their settings with tern config \(units.cluster.name)"
            )
        }
        return ControlError(
            "\(error). No further member was changed; correct the cluster file, and apply it again"
        )
    }
}
