import Clusters
import LabEvents
import Platform
import Basics
package import ClusterModel
import Faults

extension Experiment {
    /// Fits the experiment to a cluster, and resolves its schedule.
    ///
    /// `names` are the history's members, if they are not those of the cluster file.
    package mutating func script(
        on cluster: ResolvedCluster,
        _ use: Capabilities.Use,
        seed: UInt64,
        names: [String]? = nil,
        skipsUnsupported: Bool
    ) throws -> RunScript {
        let assessed =
            self.disturbance == .assessment ? try self.scheduleAssessment(on: cluster, use) : []
        try self.fitNemesis(to: cluster, use)
        let members = cluster.members.map(\.name)
        var script = RunScript(
            self,
            members: names ?? members,
            faulted: members,
            service: cluster.plannedService,
            seed: seed
        )
        script.assessed = assessed.map(\.record)
        script.unsupported = assessed.compactMap { step in
            step.obstacle.map { UnsupportedEvent(step: step.record.fault, reason: $0) }
        }
        try self.fit(&script, to: cluster, use, skipsUnsupported: skipsUnsupported)
        return script
    }

    /// Divides the duration among the steps of an assessment that the cluster can do, and returns all steps.
    private mutating func scheduleAssessment(
        on cluster: ResolvedCluster,
        _ use: Capabilities.Use
    ) throws -> [AssessmentSteps.Step] {
        let all = try AssessmentSteps(of: cluster, use, upgradingTo: self.upgradeTarget).all
        let steps = all.filter { $0.obstacle == nil }
        let second: Int64 = 1_000_000_000
        let parts = Int64(steps.count + steps.count { !$0.fault.isInstant } + 1)
        let share = max(second, self.duration / parts / second * second)
        let election = cluster.electionTimeout.nanoseconds
        // A split vote takes up to four election timeouts, and a heal can cause one more election.
        let (failure, rest) = (max(share, 5 * election), max(share, 3 * election))
        let standardTimeout = self.moveLoadToAPI(of: cluster) ?? second
        let latency = (cluster.longestRoundTrip + (cluster.syncTime ?? .zero)).nanoseconds
        let timeout = self.clientTimeout ?? max(standardTimeout, 10 * latency)
        self.clientTimeout = timeout
        let failover = cluster.promises?.faultLength.nanoseconds ?? 0
        var time = rest
        self.steps = steps.map { step in
            var (length, pause) = (failure, rest)
            if let sync = step.record.syncTime {
                // Requests can queue for a while before the first one times out.
                length = max(share, 6 * min(sync, election), timeout + 3 * second)
                // Any sync time may cause a failover, whose time begins only with a late sync.
                if failover > 0 { length = max(length, failover + sync / second * second) }
                pause = max(share, 3 * min(sync, election))
            } else if [.member, .zone].contains(step.record.topic) {
                length = max(failure, cluster.takeoverTime, cluster.rebalancingTime, failover)
            }
            defer { time += step.fault.isInstant ? pause : length + pause }
            return ScheduledFault(
                at: time,
                fault: step.fault,
                duration: step.fault.isInstant ? nil : length
            )
        }
        (self.duration, self.isSequential) = (time, true)
        return all
    }
}

extension RunScript {
    /// Whether it is an assessment that includes the restore.
    var assessesRestore: Bool {
        self.assessed.contains { step in
            step.topic == .restore && !self.unsupported.contains { $0.step == step.fault }
        }
    }
}
