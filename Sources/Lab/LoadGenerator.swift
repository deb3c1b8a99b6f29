import Clusters
import EtcdClient
import NIOCore

/// All the clients of a run.
struct LoadGenerator: Sendable {
    private let clients: [LoadClient]
    private let rate: Double

    /// Clients pinned to the members of an experiment, not yet connected.
    init(
        _ experiment: Experiment,
        access: ClusterAccess,
        recorder: RunRecorder,
        group: any EventLoopGroup
    ) {
        let members = access.cluster.members
        let pinned = experiment.pinning ?? members.map(\.name)
        self.rate = experiment.rate
        self.clients = (0..<experiment.clients).map { number in
            let name = pinned[number % pinned.count]
            guard let index = members.firstIndex(where: { $0.name == name }) else {
                preconditionFailure("client \(number) is pinned to \(name), which is no member")
            }
            return LoadClient(
                number: number,
                clients: experiment.clients,
                member: Int16(index),
                store: access.client(of: members[index], group: group) {
                    $0.localAddress = LoadPace.address(of: number)
                },
                recorder: recorder,
                watches: LoadWatches()
            )
        }
    }

    /// Works from `start` to `end`, nanoseconds of the run's clock, or until the board shows a
    /// violation; the clients take turns.
    func run(from start: Int64, to end: Int64, board: RunBoard) async {
        let interval = max(1, Int64(Double(self.clients.count) / self.rate * 1e9))
        await withDiscardingTaskGroup { group in
            for client in self.clients {
                let offset = interval * Int64(client.number) / Int64(self.clients.count)
                let pace = LoadPace(start: start + offset, interval: interval, end: end)
                group.addTask { await client.run(pace, board) }
            }
        }
    }

    func shutdown() async {
        for client in self.clients {
            await client.watches.end()
            await client.store.shutdown()
        }
    }
}
