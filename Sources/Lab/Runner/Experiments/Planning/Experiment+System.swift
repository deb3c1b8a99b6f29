package import Verdicts
package import ClusterModel
import Workloads

extension Experiment {
    /// The data model of an experiment that was adapted to its cluster.
    package var model: any DataModel {
        guard let model = self.workload.kind.model(hasEtcdAPI: self.hasEtcdAPI) else {
            preconditionFailure("the workload \(self.workload.kind) was not adapted to its cluster")
        }
        return model
    }

    /// Fits the workload to a system, or refuses one that needs a system or a store.
    ///
    /// It also fills in the default weights, which differ between the two.
    package mutating func adapt(to system: ReplicatedSystem?) throws(UnfitExperiment) {
        defer { self.workload.weights = self.workload.resolvedWeights }
        try self.resolveSettings(declared: system?.settings ?? [])
        if !self.hasWorkload { try self.checkWithoutWorkload(on: system) }
        try self.checkOwnWorkload()
        try self.resolveIsolation()
        guard let system else {
            guard self.expectations.services == nil else {
                throw UnfitExperiment(
                    description: "expectations.services needs a cluster file with a system"
                )
            }
            guard self.workload.kind.model(hasEtcdAPI: true) == nil else { return }
            throw UnfitExperiment(
                description:
                    "the workload \"\(self.workload.kind.rawValue)\" needs a cluster file with a system"
            )
        }
        if self.election != nil {
            throw UnfitExperiment(
                description:
                    "the lab can watch an election only in etcd or ternd; on a system, let the program print \"tern: claim\" and \"tern: act\""
            )
        }
        if self.hasWorkload, system.client.command.isEmpty {
            throw UnfitExperiment(
                description:
                    "a workload needs the key system.client in the cluster file; to test only a program, set workload: none"
            )
        }
        var plain = WorkloadOptions(
            kind: self.workload.kind,
            keys: self.workload.keys,
            valueSize: self.workload.valueSize,
            weights: self.workload.weights
        )
        guard let model = plain.kind.model(hasEtcdAPI: false), self.workload.mix == nil,
            self.workload.reads == .linearizable, self.workload.changesMembers != true
        else {
            let names = WorkloadOptions.Kind.namesForClients
            throw UnfitExperiment(
                description:
                    "a system takes one of the workloads \(names), with keys, valueSize, writesPerKey and weights"
            )
        }
        plain.actions = model.actions
        plain.writesPerKey = self.workload.writesPerKey
        if let problem = plain.problem {
            throw UnfitExperiment(description: "on a system, \(problem)")
        }
        let isChecked = model.countsLostWrites || self.expectations.linearizable || self.own != nil
        guard isChecked || !self.hasWorkload else {
            throw UnfitExperiment(
                description:
                    "without linearizable, nothing checks the registers of a system; use the workload \"set\""
            )
        }
        if let name = self.pinning?.first(where: { !system.mainMembers.contains($0) }) {
            throw UnfitExperiment(
                description:
                    "clientPinning names \(name), but clients belong to the members of the first service"
            )
        }
        try self.checkRoles(of: system)
        self.expectations.services = try self.limitedServices(of: system)
        self.hasEtcdAPI = false
        self.workload = plain
        self.expectations.agreement = false
    }

    /// The services to which the limits on elections apply; nil if the first is the only one with a leader.
    private func limitedServices(of system: ReplicatedSystem) throws(UnfitExperiment) -> [String]? {
        let led = system.groups.filter(\.hasOneLeader).map(\.service.name)
        let listed = self.expectations.services ?? led
        for name in listed where !led.contains(name) {
            let all = system.groups.map(\.service.name)
            let problem =
                all.contains(name)
                ? "which needs the key role, and one leader"
                : "but the services of \(system.name) are \(all.joined(separator: ", "))"
            throw UnfitExperiment(description: "expectations.services names \(name), \(problem)")
        }
        let hasFurther = system.groups.dropFirst().contains(where: \.hasOneLeader)
        return hasFurther ? led.filter(listed.contains) : nil
    }

    private func checkRoles(of system: ReplicatedSystem) throws(UnfitExperiment) {
        let expected = self.expectations
        let limits = [
            (
                "newLeaderWithin",
                expected.newLeaderWithin != nil
                    || expected.percentiles.contains { $0.subject == .newLeaderWithin }
            ),
            ("elections", expected.elections != nil),
            ("leaderOverlap", expected.leaderOverlap != nil),
        ]
        guard !system.groups.contains(where: \.hasOneLeader),
            let (key, _) = limits.first(where: { _, isSet in isSet })
        else { return }
        throw UnfitExperiment(
            description: "\(key) needs the key role in a service of \(system.name), and one leader"
        )
    }
}
