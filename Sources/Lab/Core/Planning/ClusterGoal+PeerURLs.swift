extension ClusterGoal {
    /// The way to give members new peer URLs: one at a time if that keeps the quorum, or else a rebuild.
    ///
    /// - Returns: Nil if a majority runs and is not seen to serve, so that a rebuild could end a quorum.
    package static func movingPeers(
        _ names: [String],
        changesScheme: Bool,
        in cluster: ObservedCluster
    ) -> ClusterGoal? {
        let rebuild = ClusterGoal.restore(.allMembers, isForced: false)
        // Members with and without TLS cannot be peers.
        guard !changesScheme else { return rebuild }
        let serving = cluster.servingVoters(besides: [])
        guard cluster.isMajority(serving.count) else {
            return cluster.isMajority(cluster.members.count(where: \.hasProcess)) ? nil : rebuild
        }
        // Those that are down move first, and serve when the others move.
        var later = cluster
        later.change(names) { $0.service = .follower }
        let keepsQuorum = names.filter(serving.contains).allSatisfy {
            later.shortfall(without: [$0]) == nil
        }
        return keepsQuorum ? .restart(names, .ifUnavoidable) : rebuild
    }
}
