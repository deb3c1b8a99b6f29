import ClusterModel
import Clusters
import Faults
import LabPlatform
import Launchers
import Platform

extension Supervisor {
    /// Starts each service of the system when the store and the service before it are ready.
    func startSystem(of cluster: ResolvedCluster) async throws {
        guard let system = cluster.system, let launcher = self.roster.launchers.processes else {
            return
        }
        for member in cluster.storeMembers {
            try? await launcher.wait(
                for: member.name,
                toBe: [.running, .failed],
                within: ClusterReadiness.usualLimit
            )
        }
        if !HostNames.areAvailable { self.journal.write(HostNames.absence) }
        let reserved = cluster.pendingOperation?.reservedMembers ?? []
        for (index, group) in system.groups.enumerated() {
            let members = cluster.members.filter {
                $0.service == group.service.name && !reserved.contains($0.name)
            }
            if group.roleSource == .client {
                for member in members { try await launcher.roleClient(of: member) }
            }
            do {
                try await self.start(
                    members.compactMap { cluster.group(of: $0)?.service },
                    on: launcher
                )
            } catch let error as ControlError where cluster.pendingOperation != nil {
                // The member may be removed already, or may need one that only the operation starts.
                self.journal.write("\(error)")
            }
            guard let first = members.first.flatMap(cluster.group(of:)),
                let initialization = first.initialization, !initialization.isDone
            else { continue }
            try await self.initialize(
                group.service.name,
                by: initialization.command,
                for: first.service,
                on: launcher
            )
            try await self.roster.update { $0.system?.groups[index].initialization?.isDone = true }
        }
    }

    private func initialize(
        _ service: String,
        by command: [String],
        for member: Service,
        on launcher: ProcessLauncher
    ) async throws {
        let log = "\(self.directory.logsPath)/\(service)-init.log"
        let limit = member.readiness.timeout
        let exit = try await launcher.run(command, for: member.name, logPath: log, within: limit)
        guard exit != .exited(0) else { return }
        let problem =
            exit.map { "terminated with \($0)" } ?? "did not finish within \(SpanText.whole(limit))"
        let words = ExitReason.of(logAt: log)
        throw ControlError(
            "the init command of \(service) \(problem)\(words.isEmpty ? "" : ": \(words)"); its log is \(log)"
        )
    }
}
