import Clusters
import EtcdClient
import NIOCore
import Workloads

/// All the clients of a run.
struct LoadGenerator: Sendable {
    private let clients: [LoadClient]
    private let users: LoadUsers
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
        let users = LoadUsers(experiment.workload.users)
        self.users = users
        self.rate = experiment.rate
        self.clients = (0..<experiment.clients).map { number in
            let name = pinned[number % pinned.count]
            guard let index = members.firstIndex(where: { $0.name == name }) else {
                preconditionFailure("client \(number) is pinned to \(name), which is no member")
            }
            func client(as user: ClusterAccess.User) -> EtcdClient {
                access.client(of: members[index], as: user, group: group) {
                    $0.localAddress = LoadPace.address(of: number)
                }
            }
            return LoadClient(
                number: number,
                clients: experiment.clients,
                member: Int16(index),
                store: client(as: .root),
                users: Dictionary(
                    uniqueKeysWithValues: users.all.map { ($0.name, client(as: .named($0))) }
                ),
                recorder: recorder,
                watches: LoadWatches()
            )
        }
    }

    /// Adds the users that the workload needs.
    func prepare() async throws {
        try await self.users.add(as: self.clients[0].store)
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
            for store in [client.store] + client.users.values { await store.shutdown() }
        }
    }
}
