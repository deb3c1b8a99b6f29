import Verdicts
import ClusterModel
import Workloads

extension Experiment {
    /// Fits the workload to a system, or refuses one that needs a system or a store.
    ///
    /// It also fills in the default weights, which differ between the two.
    mutating func adapt(to system: ReplicatedSystem?) throws(UnfitExperiment) {
        defer { self.workload.weights = self.workload.resolvedWeights }
        guard let system else {
            guard self.workload.kind == .set else { return }
            throw UnfitExperiment(
                description: "the workload \"set\" needs a cluster file with a system"
            )
        }
        var plain = WorkloadOptions(
            kind: self.workload.kind,
            keys: self.workload.keys,
            valueSize: self.workload.valueSize,
            weights: self.workload.weights
        )
        guard [.register, .set].contains(plain.kind), self.workload.mix == nil,
            self.workload.reads == .linearizable, self.workload.changesMembers != true
        else {
            throw UnfitExperiment(
                description:
                    "a system takes the workloads \"register\" and \"set\", with keys, valueSize and weights"
            )
        }
        plain.isOnSystem = true
        if let problem = plain.problem {
            throw UnfitExperiment(description: "on a system, \(problem)")
        }
        guard plain.kind == .set || self.expectations.linearizable else {
            throw UnfitExperiment(
                description:
                    "without linearizable, nothing checks the registers of a system; use the workload \"set\""
            )
        }
        guard self.disturbance != .assessment else {
            throw UnfitExperiment(
                description: "an assessment needs etcd or ternd; give \(system.name) a schedule"
            )
        }
        if let name = self.pinning?.first(where: { !system.mainMembers.contains($0) }) {
            throw UnfitExperiment(
                description:
                    "clientPinning names \(name), but clients belong to the members of the first service"
            )
        }
        let limitsElections =
            self.expectations.newLeaderWithin != nil
            || self.expectations.percentiles.contains { $0.subject == .newLeaderWithin }
        guard system.hasRoles || !limitsElections else {
            throw UnfitExperiment(
                description:
                    "newLeaderWithin needs a role command in the first service of \(system.name)"
            )
        }
        self.workload = plain
        self.expectations.agreement = false
    }
}
