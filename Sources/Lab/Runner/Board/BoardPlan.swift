import ClusterModel
import Experiments
import Workloads

/// The board's workload on a cluster, and the handling of its keys and clients.
struct BoardPlan: Sendable {
    private(set) var experiment = Experiment(
        name: "board",
        file: "The board's workload",
        clusterFile: ""
    )
    /// The start of every key, and the end of each part of a prefix.
    private(set) var keyStart = "/tern-board-"
    private(set) var separator = "/"
    private(set) var canDeleteKeys = true
    /// Whether the clients start before the load, because their start would show as an outage.
    private(set) var preparesClients = false

    init(on cluster: ResolvedCluster) throws {
        // With a client for each request of a second, requests keep coming while others time out.
        self.experiment.rate = 40
        self.experiment.clients = 40
        self.experiment.hasCanary = false
        self.experiment.duration = 3_600_000_000_000
        if let system = cluster.system { try self.adapt(to: system) }
    }

    private mutating func adapt(to system: ReplicatedSystem) throws {
        guard !system.client.command.isEmpty else {
            throw UnfitExperiment(
                description:
                    "the board sends requests, so it needs the key system.client in the cluster file; tern status does not"
            )
        }
        // Each client is a process.
        self.experiment.clients = 2 * system.mainMembers.count
        self.preparesClients = true
        let promises = system.resolvedPromises
        if let workload = try promises.checkedWorkloads().first {
            self.experiment.workload = workload
        }
        self.experiment.expect(promises)
        try self.experiment.adapt(to: system)
        // The keys of a client program have only letters and digits.
        self.keyStart = "board"
        self.separator = "x"
        self.canDeleteKeys = false
    }
}
