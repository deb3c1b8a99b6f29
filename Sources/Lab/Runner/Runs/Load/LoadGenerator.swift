package import Experiments
import Workloads
package import EtcdClient

/// All the clients of a run. Each moves to another member when the routes change.
package actor LoadGenerator {
    private let experiment: Experiment
    private let target: any LoadTarget
    private let recorder: RunRecorder
    private let users: [EtcdCredentials]
    private let generator: OwnGenerator?
    /// Every connection so far.
    ///
    /// Those to a former member stay open, because watches may still use them.
    private var clients: [LoadClient] = []
    private var isOver = false

    /// The clients that `prepare` has connected, until the load takes them.
    private var prepared: [Int: (address: String, client: LoadClient)] = [:]

    /// `users` are those of the workload, which must exist before it runs.
    package init(
        _ experiment: Experiment,
        target: any LoadTarget,
        users: [EtcdCredentials] = [],
        generator: OwnGenerator? = nil,
        recorder: RunRecorder
    ) {
        self.experiment = experiment
        self.target = target
        self.recorder = recorder
        self.users = users
        self.generator = generator
    }

    /// Connects and logs in, so that the time for it does not count as an outage.
    package func prepare() async {
        await withDiscardingTaskGroup { group in
            for number in 0..<self.experiment.clients {
                guard let route = self.route(of: number) else { continue }
                let client = self.connect(number, to: route, watches: LoadWatches())
                self.prepared[number] = (route.address, client)
                for store in [client.store] + client.users.values {
                    group.addTask { await store.open() }
                }
            }
        }
    }

    /// Works from `start` to `end`, nanoseconds of the run's clock, or until `liveState` shows a
    /// violation; the clients take turns.
    package nonisolated func run(from start: Int64, to end: Int64, liveState: LiveRunState) async {
        guard self.experiment.hasWorkload else {
            return await self.idle(until: end, liveState: liveState)
        }
        let count = self.experiment.clients
        let interval = max(1, Int64(Double(count) / self.experiment.rate * 1e9))
        await withDiscardingTaskGroup { group in
            for number in 0..<count {
                let offset = interval * Int64(number) / Int64(count)
                var pace = LoadPace(start: start + offset, interval: interval, end: end)
                if let generator = self.generator {
                    pace.start = start
                    pace.turns = LoadPace.Turns(of: number, among: count, seed: generator.seed)
                }
                group.addTask { [pace] in await self.run(client: number, pace, liveState) }
            }
        }
        await self.end()
    }

    /// Gives the user's programs the time of a load.
    private nonisolated func idle(until end: Int64, liveState: LiveRunState) async {
        while self.recorder.clock.now < end, !liveState.isLoadOver {
            guard (try? await Task.sleep(for: .milliseconds(20))) != nil else { return }
        }
    }

    private func end() {
        self.isOver = true
    }

    private nonisolated func run(
        client number: Int,
        _ pace: LoadPace,
        _ liveState: LiveRunState
    ) async {
        let watches = await self.watches(of: number)
        var process: Int32? = Int32(number)
        var version = self.target.version
        while let first = process, let route = self.route(of: number) {
            let client = await self.connect(number, to: route, watches: watches)
            process = await client.run(pace, liveState, from: first) {
                guard self.target.version != version else { return true }
                version = self.target.version
                return self.route(of: number)?.address == route.address
            }
        }
    }

    private func watches(of number: Int) -> LoadWatches {
        self.prepared[number]?.client.watches ?? LoadWatches()
    }

    private nonisolated func route(of number: Int) -> LoadRoute? {
        self.target.route(ofClient: number, pinning: self.experiment.pinning)
    }

    private func connect(_ number: Int, to route: LoadRoute, watches: LoadWatches) -> LoadClient {
        if let ready = self.prepared.removeValue(forKey: number), ready.address == route.address {
            return ready.client
        }
        var store = route.connect(number, nil)
        let delay =
            (number / self.experiment.workload.kinds.count).isMultiple(of: 2)
            ? nil : self.experiment.workload.readDelay
        store.readWatches(onOneStream: self.experiment.workload.sharesStream == true) {
            // After the load, a slow reader catches up, so that its progress can be checked.
            if let delay, await !self.isOver { try? await Task.sleep(for: .nanoseconds(delay)) }
        }
        let client = LoadClient(
            number: number,
            clients: self.experiment.clients,
            member: route.index,
            store: store,
            users: Dictionary(
                uniqueKeysWithValues: self.users.map { ($0.name, route.connect(number, $0)) }
            ),
            recorder: self.recorder,
            watches: watches,
            generator: self.generator
        )
        self.clients.append(client)
        return client
    }

    func endWatches() async {
        for client in self.clients { await client.watches.end() }
    }

    package func shutdown() async {
        await self.endWatches()
        for client in self.clients {
            for store in [client.store] + client.users.values { await store.shutdown() }
        }
    }
}
