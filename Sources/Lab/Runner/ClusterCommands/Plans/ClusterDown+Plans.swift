import ClusterModel
import Clusters
import Launchers
import Planning
import Supervision

extension ClusterDown {
    /// What `run` would do.
    package func plan(deletesData: Bool) async throws -> ChangePlan {
        try await self.directory.refresh()
        var plan = ChangePlan(of: self.directory.name, [])
        guard let cluster = try self.directory.cluster() else { return plan }
        if deletesData { try cluster.checkDataIsDeletable() }
        var ignored = Result(name: cluster.name)
        let units = try await self.units(
            of: cluster,
            ifNeeded: deletesData,
            advice: Self.lostHostAdvice,
            &ignored
        )
        if self.directory.isSupervised || self.directory.isInstalled {
            plan = try await self.planStop()
        }
        guard deletesData else { return plan }
        let members = cluster.members.filter { units?.skippedHosts.contains($0.host) != true }
        if cluster.isInstalled == true { plan.steps += try Self.removal(of: cluster, units) }
        plan.steps += members.map { member in
            let place = member.remoteHost.map { " on \($0)" } ?? ""
            return
                "delete the data of \(member.name) in \(cluster.storage(of: member).joined(separator: ", "))\(place)"
        }
        if cluster.backups != nil {
            plan.steps.append(
                "\(self.keepsBackups ? "keep" : "delete") the backups in \(cluster.backupDirectory)"
            )
        }
        plan.steps.append("delete the logs and the state in \(self.directory.path)")
        return plan
    }

    /// What `uninstall` would do.
    package func planUninstall() async throws -> ChangePlan {
        try await self.directory.refresh()
        let cluster = try self.installedCluster()
        guard !cluster.hasForeignUnits else {
            return ChangePlan(of: cluster.name, ["forget the cluster, and leave its units running"])
        }
        var ignored = Result(name: cluster.name)
        let units = try await self.units(
            of: cluster,
            ifNeeded: true,
            advice: cluster.sshAdvice,
            &ignored
        )
        let hosts = try await HostComparison.all(of: cluster, isBrief: true)
        let stops = await UnsupervisedStop(of: cluster, on: hosts).plannedSteps
        return ChangePlan(of: cluster.name, try stops + Self.removal(of: cluster, units))
    }

    /// What `handBack` would do.
    package func planHandBack() async throws -> ChangePlan {
        try await self.directory.refresh()
        let (_, handOver, _) = try await self.checkedHandBack { _ in }
        var plan = try await handOver.plan(isToFormerUnits: true)
        if plan.refusal == nil {
            plan.steps.append("remove the lab's units, and forget the cluster")
        }
        return plan
    }

    private func planStop() async throws -> ChangePlan {
        try await self.directory.withReadOnlySession { _ in
            let units = try await UnitStatus(of: self.directory)
            var plan = try await ProcessControl(directory: self.directory, units: units).plan([
                .stopAll
            ])
            plan.steps += units.hosts.filter { $0.backups?.isTimerRunning == true }.map {
                "stop the backup timer on \($0.installer.shell.name)"
            }
            return plan
        }
    }

    private static func removal(
        of cluster: ResolvedCluster,
        _ units: InstalledUnits?
    ) throws -> [String] {
        try cluster.hosts().map(\.shell.name).filter { units?.skippedHosts.contains($0) != true }
            .map { "remove the units from \($0)" }
    }
}
