import Launchers
package import Experiments
import ClusterCommands
package import ClusterModel
import Clusters

/// The experiments of a search, one for each seed.
package struct SearchSpace: Sendable {
    let cluster: String?
    private let store: StoreChoice?
    /// The drawn flags that every member's release accepts.
    private var flags: Set<String> = []

    /// Without `cluster`, each seed chooses a shipped one.
    package init(cluster: String?, store: StoreChoice?) throws {
        self.cluster = cluster
        self.store = store
        let resolved = try self.resolve(cluster ?? "one").cluster
        guard resolved.storeKind.has(.likeEtcd), resolved.system == nil, !resolved.usesSystemd
        else {
            throw UnfitExperiment(
                description: "a search needs a cluster of etcd or ternd with the launcher process"
            )
        }
        try resolved.checkIsLaunchable()
        for (name, values) in SwarmDrawing.flags {
            var member = resolved.members[0]
            member.extraFlags = [ServerFlag(name, values[0])]
            if try resolved.stores.allSatisfy({ try $0.objection(to: member) == nil }) {
                self.flags.insert(name)
            }
        }
    }

    package func experiment(seed: UInt64) throws -> Experiment {
        var drawing = SwarmDrawing(seed: seed)
        let drawn = drawing.cluster()
        let (file, cluster) = try self.resolve(self.cluster ?? drawn)
        var experiment = drawing.experiment(
            on: cluster,
            file: file,
            flags: self.flags,
            cluster.capabilities(.planned)
        )
        experiment.store = self.store ?? experiment.store
        return experiment
    }

    /// The options that select it.
    var arguments: [String] {
        (self.cluster.map { ["--cluster", $0] } ?? [])
            + (self.store.map { ["--store", "\($0)"] } ?? [])
    }

    private func resolve(_ name: String) throws -> (file: String, cluster: ResolvedCluster) {
        let file = try RunPlan.clusterFile(name)
        let written = try ClusterSpec.load(file)
        return (
            file,
            try (self.store.map(written.running) ?? written.onStoreAtHand()).withoutData().resolve()
        )
    }
}
