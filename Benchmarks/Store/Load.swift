import NIOCore

/// An operation that clients repeat.
///
/// Every response is decoded, and one that is not what an etcd would answer ends the run: a server
/// that is fast at errors must not win.
protocol Workload: Sendable {
    /// Performs one operation on the key with this number; `done` is called on the connections' loop.
    func perform(client: Int, key: Int, _ done: @escaping @Sendable ((any Error)?) -> Void)
}

/// Runs a workload and measures it.
final class Load: Sendable {
    enum Pacing: Sendable {
        /// Each client sends its next request when the last one was answered.
        case closed
        /// Requests leave at this interval, whether or not earlier ones were answered. Latency counts from
        /// the planned time, so a stall delays every request that falls into it.
        case open(interval: TimeAmount)
    }

    private let workload: any Workload
    private let loop: any EventLoop
    private let pacing: Pacing
    private let clients: Int
    private let keys: Int
    private let tally: NIOLoopBoundBox<Tally>
    private let done: EventLoopPromise<Void>

    init(
        _ workload: any Workload,
        _ pacing: Pacing,
        clients: Int,
        keys: Int,
        on loop: any EventLoop
    ) {
        self.workload = workload
        self.loop = loop
        self.pacing = pacing
        self.clients = clients
        self.keys = keys
        self.tally = .makeBoxSendingValue(Tally(), eventLoop: loop)
        self.done = loop.makePromise()
    }

    /// Runs for a while after a second of warming up.
    func run(seconds: Double, processes: [Int32]) async throws -> Measured {
        let warmUp = TimeAmount.seconds(1)
        self.loop.execute {
            switch self.pacing {
            case .closed: for client in 0..<self.clients { self.start(client, at: .now()) }
            case .open(let interval): self.startEvery(interval, from: .now(), client: 0)
            }
            self.loop.scheduleTask(in: warmUp) { self.tally.value.begin(processes) }
            self.loop.scheduleTask(in: warmUp + .nanoseconds(Int64(seconds * 1e9))) {
                self.tally.value.end(processes)
                if self.tally.value.inFlight == 0 { self.done.succeed() }
            }
        }
        try await self.done.futureResult.get()
        return try await self.loop.submit { self.tally.value.measured }.get()
    }

    private func startEvery(_ interval: TimeAmount, from planned: NIODeadline, client: Int) {
        guard !self.tally.value.isOver else { return }
        self.start(client, at: planned)
        self.loop.scheduleTask(deadline: planned + interval) {
            self.startEvery(interval, from: planned + interval, client: (client + 1) % self.clients)
        }
    }

    private func start(_ client: Int, at began: NIODeadline) {
        let key = Int(self.tally.value.random.next() % UInt64(self.keys))
        self.tally.value.inFlight += 1
        self.workload.perform(client: client, key: key) { error in
            if let error { return self.done.fail(error) }
            self.tally.value.inFlight -= 1
            self.tally.value.count(nanoseconds: (NIODeadline.now() - began).nanoseconds)
            if self.tally.value.isOver {
                if self.tally.value.inFlight == 0 { self.done.succeed() }
            } else if case .closed = self.pacing {
                self.start(client, at: .now())
            }
        }
    }
}
