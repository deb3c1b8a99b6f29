import Experiments
import Histories
import LabPlatform
import Platform
import Timelines
import Verdicts
import Workloads

/// Sends the canary's requests to every route at fixed times, whether or not earlier ones were answered.
actor CanaryClient {
    /// A connection to one route, with its open requests.
    private struct Connection {
        let store: LoadConnection
        var writes: CanaryPace
        var reads: CanaryPace
    }

    /// The time that the wait for the end of an outage adds to its limit, so that an excess is certain.
    private static let margin: Int64 = 300_000_000

    /// The time that it goes on after the final heal, besides the time limits.
    private static let recoveryMax: Int64 = 10_000_000_000
    private static let backoffMax: Int64 = 1_000_000_000

    private let session: RunSession
    private let target: any LoadTarget
    private var canary: any CanarySource
    /// By address, because a member's name can be used again.
    private var connections: [String: Connection] = [:]
    private var sending: Task<Void, Never>?
    /// The time from which no further round begins.
    private var end = Int64.max
    /// The call of the latest write that was acknowledged.
    private var lastWrite = Int64.min

    private var recorder: RunRecorder { self.session.recorder }

    /// Connects and logs in; nil if the experiment has no canary.
    init?(_ session: RunSession, on target: any LoadTarget) async {
        guard session.experiment.hasCanary else { return nil }
        self.session = session
        self.target = target
        self.canary = session.experiment.model.canary()
        let stores = target.routes.map { self.store(for: $0) }
        await withDiscardingTaskGroup { group in
            for store in stores { group.addTask { await store.open() } }
        }
    }

    func start() {
        self.sending = Task {
            await withDiscardingTaskGroup { group in
                var start = self.recorder.clock.now
                while start < self.end, !self.session.liveState.endsEarly {
                    // The writes and the reads of one round are spread evenly over its interval.
                    let routes = self.target.routes
                    let requests = routes.flatMap { [($0, true), ($0, false)] }
                    for (index, (route, isWrite)) in requests.enumerated() {
                        let due =
                            start + History.canaryInterval * Int64(index) / Int64(requests.count)
                        guard (try? await self.recorder.clock.sleep(until: due)) != nil else {
                            return
                        }
                        self.recorder.noteDelay(of: "the canary", due: due)
                        group.addTask { await self.send(isWrite: isWrite, to: route) }
                    }
                    start = Self.nextRound(after: start, now: self.recorder.clock.now)
                    guard (try? await self.recorder.clock.sleep(until: start)) != nil else {
                        return
                    }
                }
            }
        }
    }

    /// A round that overran shows a starved machine, on which more requests would keep the cluster from serving.
    private static func nextRound(after start: Int64, now: Int64) -> Int64 {
        let due = start + History.canaryInterval
        let overrun = now - due
        return overrun < History.canaryInterval / 4
            ? max(due, now) : now + min(8 * overrun, Self.backoffMax)
    }

    /// Limits the time for which it goes on, so that it cannot keep a slow store from recovering.
    func beginRecovery() {
        self.end =
            self.recorder.clock.now + Self.recoveryMax
            + (self.session.experiment.expectations.timeLimitMax ?? 0)
    }

    /// Waits until an outage that is in progress has ended or has exceeded the experiment's time limits.
    ///
    /// It does not wait for a cluster without a quorum.
    func awaitService() async {
        guard let limit = self.session.experiment.expectations.timeLimitMax else { return }
        let start = self.recorder.clock.now
        let wait = self.session.liveState.beginWait(for: "a write")
        defer { self.session.liveState.end(wait) }
        for patience in [Self.margin, limit] {
            await pollUntil(within: .nanoseconds(patience), every: .milliseconds(10)) {
                self.lastWrite >= start || self.session.liveState.endsEarly
                    || self.recorder.clock.now > self.end
            }
            let now = self.recorder.clock.now
            if self.lastWrite >= start || self.recorder.inspect({ $0.lacksQuorum(at: now) }) {
                return
            }
        }
    }

    /// Stops sending, and waits for the open requests unless they are to be cancelled.
    func stop(cancelling: Bool = false) async {
        self.end = .min
        if cancelling { self.sending?.cancel() }
        await self.sending?.value
        let connections = self.connections
        self.connections = [:]
        for connection in connections.values { await connection.store.shutdown() }
    }

    private func store(for route: LoadRoute) -> LoadConnection {
        if let known = self.connections[route.address] { return known.store }
        // It is one more client, so the faults on the links of all clients reach it.
        var store = route.connect(self.session.experiment.clients, nil)
        store.isAlwaysBudgeted = true
        let pace = CanaryPace(
            openMax: self.target.canaryOpenMax,
            timeout: self.session.experiment.timeout.nanoseconds
        )
        self.connections[route.address] = Connection(store: store, writes: pace, reads: pace)
        return store
    }

    private func send(isWrite: Bool, to route: LoadRoute) async {
        let store = self.store(for: route)
        let pace = isWrite ? \Connection.writes : \Connection.reads
        let now = self.recorder.clock.now
        guard self.connections[route.address]?[keyPath: pace].begin(at: now) ?? false else {
            return
        }
        defer { self.connections[route.address]?[keyPath: pace].end() }

        let request = self.recorder.intern {
            isWrite ? self.canary.write(symbols: &$0) : self.canary.read(symbols: &$0)
        }
        let call = self.recorder.clock.now
        let begun = self.recorder.begin(process: request.process, member: route.index) { _ in
            request.operation
        }
        let result = await Self.perform(begun, through: store, self.recorder)
        self.canary.completed(request, result: result)
        if isWrite, result.isSuccess {
            self.lastWrite = max(self.lastWrite, call)
        }
    }

    /// Runs outside the actor, so that the time of a response does not wait for it.
    @concurrent
    private static func perform(
        _ begun: RunRecorder.Begun,
        through store: LoadConnection,
        _ recorder: RunRecorder
    ) async -> WorkloadResult {
        guard let id = begun.id else { preconditionFailure("the canary opens no watch") }
        do throws(LoadConnection.Failure) {
            if let values = begun.values {
                let reply = try await store.perform(values, as: id)
                return .valuesAnswered(
                    recorder.answered(id, client: nil, values: reply, at: recorder.clock.now)
                )
            }
            guard let request = begun.request else {
                preconditionFailure("the canary sends only reads and writes")
            }
            let response = try await store.perform(request)
            return recorder.answered(id, client: nil, response: response, at: recorder.clock.now)
                .map(WorkloadResult.answered) ?? .unknown
        } catch {
            recorder.ended(
                id,
                client: nil,
                outcome: error.outcome,
                error: error.label,
                at: recorder.clock.now
            )
            return error.outcome == .fail ? .failed : .unknown
        }
    }
}
