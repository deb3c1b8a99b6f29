import Basics
import Clusters
import Faults
import Workloads

package struct UnfitExperiment: ExitCoded {
    package let description: String
    package var exitCode: Int32 { 64 }
}

extension Experiment {
    /// Refuses what needs members, users or faults that the cluster does not have.
    func check(against cluster: ResolvedCluster, _ schedule: FaultSchedule) throws {
        let unknown = self.unknownMembers(cluster.name, cluster.members.map(\.name))
        guard unknown.isEmpty else { throw YAMLError(unknown) }
        if let far = cluster.members.first(where: { !$0.isLocal }), !cluster.usesSystemd {
            throw UnfitExperiment(
                description: "\(self.clusterFile): member \(far.name) runs on \(far.host); a run"
                    + " reaches other hosts only with --launcher systemd"
            )
        }
        for step in schedule.steps {
            guard let obstacle = cluster.obstacle(to: step.fault) else { continue }
            throw UnfitExperiment(
                description: "\(self.name) has the fault \"\(step.fault)\", but \(obstacle)"
            )
        }
        if let obstacle = cluster.obstacleToCorruption,
            schedule.steps.contains(where: { $0.fault.kind == .corrupt })
        {
            throw UnfitExperiment(
                description: "\(self.name) has the fault corrupt, but \(obstacle)"
            )
        }
        if let name = cluster.unknownFunction(in: schedule.steps.map(\.fault)) {
            throw UnfitExperiment(
                description:
                    "\(self.name) has the crash point \"\(name)\", but the store has no such Go function;"
                    + " correct the name, or use a group such as @wal"
            )
        }
        if self.workload.kind == .lock,
            schedule.steps.contains(where: { $0.fault.kind == .restore })
        {
            throw UnfitExperiment(
                description:
                    "the workload \"lock\" cannot be checked across a restore; remove one of them"
            )
        }
        if !self.workload.users.isEmpty, cluster.users == nil {
            throw UnfitExperiment(
                description:
                    "the workload \"users\" requires a cluster with authentication: add \"users: auto\" to"
                    + " \(self.clusterFile), or run with --cluster secure"
            )
        }
    }
}

extension ResolvedCluster {
    /// The reason why its launcher or its links cannot have a fault; nil if they can.
    func obstacle(to fault: Fault) -> String? {
        (fault.disk != nil ? self.obstacleToDiskFaults : self.obstacle(toLinkFault: fault))
            ?? self.obstacleToTracing(for: fault)
    }
}

extension Experiment {
    func unknownMembers(in cluster: ClusterSpec) -> [YAMLProblem] {
        self.unknownMembers(cluster.name, cluster.members.map(\.name))
    }

    private func unknownMembers(_ cluster: String, _ members: [String]) -> [YAMLProblem] {
        var names = members
        if case .schedule(let schedule) = self.disturbance {
            names = schedule.roster(from: members).names
        }
        return self.mentions.filter { !names.contains($0.member) }
            .map { $0.problem(cluster: cluster, members: members) }
    }
}

extension Experiment.Mention {
    fileprivate func problem(cluster: String, members: [String]) -> YAMLProblem {
        let known = members.joined(separator: ", ")
        return YAMLProblem(
            self.position,
            "\(self.subject) names \"\(self.member)\", but cluster \(cluster) has the members "
                + "\(known)\(self.guess(among: members))"
        )
    }

    /// Where several members are as near, as n1 and n2 are to n9, a guess at one says nothing.
    private func guess(among members: [String]) -> String {
        guard let nearest = Suggestion.nearest(to: self.member, in: members),
            Suggestion.nearest(to: self.member, in: members.filter { $0 != nearest }) == nil
        else { return "" }
        return Suggestion.clause(for: self.member, in: [nearest])
    }
}
