import Launchers
import Planning

extension Host {
    /// Stops the members of a cluster that is ending, whose observer no longer runs.
    ///
    /// Only the leader waits for the others, and a moment longer: etcd's leader hands over before it
    /// ends, and waits seven seconds for a successor that it does not know is gone.
    func stopMembers(of cluster: ObservedCluster, loggingIn directory: ClusterDirectory?) async {
        var stops: [Task<Void, Never>] = []
        let reconciler = Reconciler(in: directory) {
            cluster
        } perform: { step in
            guard case .stop(let names) = step else { return }
            for name in names {
                if cluster[name]?.service == .leader, !stops.isEmpty {
                    for stop in stops { await stop.value }
                    try? await Task.sleep(for: .milliseconds(500))
                }
                stops.append(Task { _ = try? await self.stop(name) })
            }
        }
        try? await reconciler.reach(.stopAll)
        for stop in stops { await stop.value }
    }
}
