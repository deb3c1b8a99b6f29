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

    /// Whether a majority of the voters remains without these members.
    package func hasRoom(toLose names: [String]) -> Bool {
        self.healthyObservation.hasRoom(toLose: names)
    }
}
