import ClusterModel
import Clusters
import Launchers
import Planning
import Supervision

extension ClusterUp {
    /// What `run` would do, after its checks.
    ///
    /// Those update this machine's cache of the record and the secrets, and try a new program on its host.
    package func plan() async throws -> ChangePlan {
        let directory = try self.request.directory(in: self.catalog)
        try self.request.checkIsUnclaimed(directory)
        try await directory.refresh(describedAs: self.request.describedCluster(in: directory))
        var up = self
        if let cluster = try? directory.cluster(), cluster.keepsRecord {
            try up.request.choose(nil, in: self.catalog)
        }
        if let plan = try await up.takeOver(in: directory).plan(for: up.request) { return plan }
        var plan = try await up.plan(in: directory)
        if let pending = try directory.cluster()?.pendingOperation {
            plan.steps.insert("complete the interrupted operation \(pending.fault)", at: 0)
        }
        return plan
    }

    private func plan(in directory: ClusterDirectory) async throws -> ChangePlan {
        if self.request.installs {
            try self.checkCanDetach(from: directory)
        } else {
            try self.request.checkIsUpAsAsked(in: directory, of: self.catalog)
            if directory.isSupervised || directory.isInstalled {
                return try await self.planConvergence(in: directory, to: nil)
            }
        }
        let previous = try directory.cluster()
        var cluster = try self.request.resolve(previous: previous, in: directory).0
        let units = try await self.examine(&cluster, after: previous)
        try await self.checkHosts(of: cluster, after: previous, units)
        if let previous, let change = FileChange(ofLasting: previous, to: cluster) {
            try await change.check()
            try await self.checkCanCertify(change, units)
            cluster = change.new
        }
        let hosts = try await HostComparison.all(of: cluster)
        let peers = PeerChange(directory: directory, progress: self.progress)
        var plan: ChangePlan
        if let previous, directory.hasServed,
            let rebuild = try await peers.rebuild(from: previous, to: cluster, on: hosts)
        {
            plan = ChangePlan(
                of: cluster.name,
                hosts.flatMap(\.plannedChanges) + ["stop \(rebuild)"]
            )
        } else if directory.isInstalled {
            plan = try await self.planConvergence(in: directory, to: cluster)
        } else {
            let running = hosts.flatMap(\.runningMembers)
            let stopped = cluster.launchedMembers.map(\.name).filter { !running.contains($0) }
            let start =
                stopped.isEmpty ? [] : [PlannedStep.start(stopped, awaitsService: true).phrase()]
            plan = ChangePlan(of: cluster.name, hosts.flatMap(\.plannedChanges) + start)
        }
        plan.steps = self.request.installation.plannedSteps + plan.steps
        return plan
    }

    private func planConvergence(
        in directory: ClusterDirectory,
        to changed: ResolvedCluster?
    ) async throws -> ChangePlan {
        try await directory.withReadOnlySession { _ in
            try await self.convergence(of: directory).plan(
                on: UnitStatus(of: directory, as: changed)
            )
        }
    }
}
