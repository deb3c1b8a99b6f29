import YAMLFiles
package import ClusterModel
import Faults
import Platform

extension ClusterSpec {
    /// The same cluster with the data of `--data`, if that is given.
    package func starting(with data: InitialData?) -> ClusterSpec {
        guard let data else { return self }
        var spec = self
        (spec.data, spec.positions["data"]) = (data, .none(in: "--data"))
        return spec
    }

    func addConditions(to cluster: inout ResolvedCluster, _ options: ResolutionOptions) {
        (cluster.zones, cluster.syncTime) = (self.zones, self.syncTime)
        // The snapshot of a cluster that exists may have changed or gone.
        cluster.data =
            self.data == nil || self.data?.argument == options.previous?.data?.argument
            ? options.previous?.data : self.data
        if cluster.hasPrivateData,
            options.previous.map({ $0.users != nil }) ?? (InitialData.rootPassword != nil)
        {
            cluster.users = .auto
        }
        let names = self.zones?.names ?? []
        for (index, member) in self.members.enumerated() {
            cluster.members[index].zone =
                member.zone ?? (names.isEmpty ? nil : names[index % names.count])
        }
    }

    func conditionProblems(in cluster: ResolvedCluster, previous: ResolvedCluster?) -> [YAMLProblem]
    {
        var problems: [YAMLProblem] = []
        let capabilities = cluster.capabilities(.planned)
        if self.zones != nil || !cluster.zoneNames.isEmpty,
            let index = cluster.members.firstIndex(where: { $0.zone == nil })
        {
            problems.append(
                self.problem(
                    "members.\(index)",
                    "\(cluster.members[index].name) has no zone; give it one, or list the zones in zones.names"
                )
            )
        }
        var seen: Set<Set<String>> = []
        for (index, pair) in (self.zones?.pairs ?? []).enumerated() {
            if let unknown = pair.between.first(where: { !cluster.zoneNames.contains($0) }) {
                problems.append(
                    self.problem("zones.pairs.\(index)", "no member is in zone \(unknown)")
                )
            } else if Set(pair.between).count == 1 || !seen.insert(Set(pair.between)).inserted {
                problems.append(
                    self.problem(
                        "zones.pairs.\(index)",
                        "a pair needs two different zones, and can be listed only once"
                    )
                )
            }
        }
        if !cluster.zonePairs.isEmpty,
            let lack = capabilities.lack(of: .delayedLinks) ?? capabilities.lack(of: .peerLinks)
        {
            problems.append(self.problem("zones", lack))
        }
        if cluster.syncTime != nil,
            let lack = capabilities.lack(of: .ownProcesses) ?? capabilities.lack(of: .syncCalls)
        {
            problems.append(self.problem("syncTime", "syncTime cannot be applied: \(lack)"))
        }
        if cluster.syncTime ?? .zero > .milliseconds(200) {
            problems.append(
                self.problem(
                    "syncTime",
                    "syncTime can be at most 200ms; the fault slow-disk has no limit"
                )
            )
        }
        if let problem = Self.dataProblem(of: cluster, previous: previous) {
            problems.append(self.problem("data", problem))
        }
        return problems
    }

    private static func dataProblem(
        of cluster: ResolvedCluster,
        previous: ResolvedCluster?
    ) -> String? {
        guard let data = cluster.data else { return nil }
        if let previous {
            return previous.data == data
                ? nil
                : "cluster \(cluster.name) already has data; use another name, or replace the data with tern restore"
        }
        guard cluster.members.allSatisfy(\.isLocal), !cluster.hasForeignUnits,
            cluster.storeKind.has(.likeEtcd), cluster.initialState == .new,
            !cluster.usesSystemd || cluster.systemd.user == nil
        else {
            return
                "initial data needs a new cluster of etcd or ternd on this machine, under your own account"
        }
        if case .snapshot(let path, _) = data, !Files.isFile(path) {
            return "there is no snapshot file \(path); a size is written as 500MB or 2GB"
        }
        // Only an inspection tells how much of a snapshot is free space.
        return cluster.hasPrivateData ? nil : cluster.quotaProblem(ofDataBytes: data.bytes)
    }
}
