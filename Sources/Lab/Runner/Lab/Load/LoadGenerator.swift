import Clusters
import EtcdClient
import NIOCore
import Workloads

/// All the clients of a run. Each moves to another member when the roster changes.
actor LoadGenerator {
    private let experiment: Experiment
    private let roster: RunRoster
    private let recorder: RunRecorder
    private let group: any EventLoopGroup
    private let users: LoadUsers
    /// Every connection so far.
    ///
    /// Those to a former member stay open, because watches may still use them.
    private var clients: [LoadClient] = []

    init(
        _ experiment: Experiment,
        roster: RunRoster,
        recorder: RunRecorder,
        group: any EventLoopGroup
    ) {
        self.experiment = experiment
        self.roster = roster
        self.recorder = recorder
        self.group = group
        self.users = LoadUsers(experiment.workload.users)
    }

    /// Adds the users that the workload needs.
    func prepare() async throws {
        let access = self.roster.access
        let store = access.client(of: access.cluster.voters[0], group: self.group)
        defer { Task { await store.shutdown() } }
        try await self.users.add(as: store)
    }

    /// Works from `start` to `end`, nanoseconds of the run's clock, or until the board shows a
    /// violation; the clients take turns.
    nonisolated func run(from start: Int64, to end: Int64, board: RunBoard) async {
        let count = self.experiment.clients
        let interval = max(1, Int64(Double(count) / self.experiment.rate * 1e9))
        await withDiscardingTaskGroup { group in
            for number in 0..<count {
                let offset = interval * Int64(number) / Int64(count)
                let pace = LoadPace(start: start + offset, interval: interval, end: end)
                group.addTask { await self.run(client: number, pace, board) }
            }
        }
    }

    private nonisolated func run(client number: Int, _ pace: LoadPace, _ board: RunBoard) async {
        let watches = LoadWatches()
        var process: Int32? = Int32(number)
        var version = self.roster.version
        while let first = process, let voter = self.voter(of: number) {
            let client = await self.connect(number, to: voter, watches: watches)
            process = await client.run(pace, board, from: first) {
                guard self.roster.version != version else { return true }
                version = self.roster.version
                return self.voter(of: number)?.member.advertiseClientURL
                    == voter.member.advertiseClientURL
            }
        }
    }

    private nonisolated func voter(of number: Int) -> (member: ResolvedMember, index: Int16)? {
        self.roster.voter(ofClient: number, pinning: self.experiment.pinning)
    }

    private func connect(
        _ number: Int,
        to voter: (member: ResolvedMember, index: Int16),
        watches: LoadWatches
    ) -> LoadClient {
        let access = self.roster.access
        func store(as user: ClusterAccess.User) -> EtcdClient {
            access.client(of: voter.member, as: user, group: self.group) {
                $0.localAddress = LoadPace.address(of: number)
            }
        }
        let client = LoadClient(
            number: number,
            clients: self.experiment.clients,
            member: voter.index,
            store: store(as: .root),
            users: Dictionary(
                uniqueKeysWithValues: self.users.all.map { ($0.name, store(as: .named($0))) }
            ),
            recorder: self.recorder,
            watches: watches
        )
        self.clients.append(client)
        return client
    }

    func shutdown() async {
        for client in self.clients { await client.watches.end() }
        for client in self.clients {
            for store in [client.store] + client.users.values { await store.shutdown() }
        }
    }
}
