package import ClusterModel
package import Planning

extension ResolvedCluster {
    /// What the lab would see if all members were healthy.
    package var healthyObservation: ObservedCluster {
        let voters = self.voters.map(\.name)
        return ObservedCluster(
            self.members.map { .init($0.name, role: voters.contains($0.name) ? .voter : .nonVoter) }
        )
    }

    /// A sentence for each host that has several voters, and without which the others have no quorum.
    package var sharedHostWarnings: [String] {
        Set(self.voters.map(\.host)).sorted().compactMap { host in
            let names = self.voters.filter { $0.host == host }.map(\.name)
            guard names.count > 1, names.count < self.voters.count, !self.hasRoom(toLose: names)
            else { return nil }
            return
                "warning: \(host) has \(names.count) of \(self.voters.count) voters, so the cluster loses its quorum if that host fails"
        }
    }

    /// Whether a majority of the voters remains without these members.
    package func hasRoom(toLose names: [String]) -> Bool {
        self.healthyObservation.hasRoom(toLose: names)
    }
}
