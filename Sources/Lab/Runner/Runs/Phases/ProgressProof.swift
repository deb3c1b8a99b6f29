import Experiments
import EtcdAPI
import Histories
import LabEvents
import LabPlatform
import Verdicts
import WorkloadMessages
import Workloads

/// The last requests of a run, which show that writes commit, watches deliver and leases expire.
///
/// It only sends and waits. `ProgressChecker` and `RunAnalysis.unservedKeys` judge the recorded result.
struct ProgressProof {
    private static let second: Int64 = 1_000_000_000
    private static let attempts = 10
    /// A connection may still be in TCP's retransmission backoff after a partition.
    private static let watchWaitMax = 15 * second
    private static let leaseGrace = 5 * second
    /// The limit if elections keep renewing the leases.
    private static let leaseWaitMax = 180 * second
    private static let retryPause = Duration.milliseconds(500)
    private static let key = Array("progress/write".utf8)

    /// The clients of the members that served the final read.
    let clients: [FinalClient]
    let session: RunSession

    private var recorder: RunRecorder { self.session.recorder }
    private var progress: FinalProgress? { self.recorder.inspect { FinalProgress(of: $0) } }

    func run(of members: [String], needsOnlyOne: Bool) async {
        let (hasWatches, hasLeases) = self.recorder.inspect {
            (!$0.watches.isEmpty, !$0.leaseCalls.isEmpty)
        }
        // A fault at the end of the load may have broken every watch of the workload.
        for client in self.clients where hasWatches {
            await client.perform(attempts: 1) { symbols, _ in
                WorkloadOperation(
                    "last-watch",
                    .watch(
                        .init(
                            key: symbols.intern(Self.key),
                            rangeEnd: nil,
                            startRevision: 0,
                            wantsPrevious: true
                        )
                    )
                )
            }
        }
        self.recorder.record(
            ProgressEvent(
                members: members,
                needsOnlyOne: needsOnlyOne,
                watches: self.recorder.openWatches
            )
        )
        let start = self.recorder.clock.now
        var writers: [FinalClient] = []
        for client in self.clients {
            guard await self.writeOnce(through: client) else { continue }
            writers.append(client)
        }
        guard let client = writers.last else { return }
        if hasLeases { await self.abandonLease(through: client) }
        if hasWatches { await self.feedWatches(through: client) }
        if hasLeases { await self.awaitExpiry(through: client) }
        await client.readEverything(
            label: "last-read",
            attempts: Self.attempts,
            writtenSince: start
        )
        // No read follows these writes, so they can neither hide a lost write nor count as one.
        guard self.session.experiment.effectiveExpectations.progress, self.session.hasRecovered
        else {
            return
        }
        let others = self.clients.filter { !writers.map(\.name).contains($0.name) }
        await self.retryFailedWrites(through: writers + others)
    }

    /// Writes to one key after another, until the time is over.
    private func retryFailedWrites(through clients: [FinalClient]) async {
        let clock = self.recorder.clock
        let deadline = clock.now + RunFinale.settlingMax
        let retries = self.recorder.inspect { history in
            history.keysToRetry.map { ($0, false) } + history.keysToCompareAgain.map { ($0, true) }
        }
        for (key, compares) in retries where clock.now < deadline {
            while await !self.retryWrite(to: key, compares: compares, through: clients) {
                guard clock.now < deadline, (try? await Task.sleep(for: Self.retryPause)) != nil
                else { return }
            }
        }
    }

    /// A client may serve only the keys of its own member's shard.
    ///
    /// A compare-and-set follows a write, so that it expects the key's value.
    private func retryWrite(
        to key: Symbol,
        compares: Bool,
        through clients: [FinalClient]
    ) async -> Bool {
        let model = self.session.experiment.model
        for client in clients {
            var written: Symbol?
            let isWritten = await client.perform(attempts: 1) { symbols, process in
                let value = symbols.intern("last.\(process)")
                written = value
                return WorkloadOperation(History.retryLabel, model.write(value, to: key))
            }
            guard isWritten else { continue }
            guard compares else { return true }
            let isCompared = await client.perform(attempts: 1) { symbols, process in
                let value = symbols.intern("last.\(process)")
                let step = ValueStep(.cas, key: key, value: value, expected: written)
                return WorkloadOperation(History.retryLabel, .values([step]))
            }
            if isCompared { return true }
        }
        return false
    }

    private func writeOnce(through client: FinalClient) async -> Bool {
        let model = self.session.experiment.model
        // The last watches wait for this key, and the write may need a guard.
        if model.hasRevisions { return await self.put(Self.key, through: client) }
        return await client.perform(attempts: Self.attempts) { symbols, process in
            let request = model.write(
                symbols.intern("last.\(process)"),
                to: symbols.intern("progress")
            )
            return WorkloadOperation("last-write", request)
        }
    }

    /// Puts and deletes a key in the range of each open watch, and waits for the events.
    private func feedWatches(through client: FinalClient) async {
        await self.awaitWatches { $0.isCreated }
        var keys = [Self.key]
        for watch in self.progress?.watches ?? [] {
            self.recorder.inspect { history in
                guard !keys.contains(where: { history.watch(watch.opening, covers: $0) }) else {
                    return
                }
                keys.append(history.symbols.bytes(of: watch.opening.key))
            }
        }
        for key in keys {
            guard await self.put(key, through: client) else { break }
            await self.write(key, needsKey: true, through: client) { symbols, _ in
                .delete(key: symbols.intern(key), rangeEnd: nil, wantsPrevious: false)
            }
        }
        await self.awaitWatches { !$0.isBehind }
    }

    private func awaitWatches(_ isDone: (FinalProgress.OpenWatch) -> Bool) async {
        await pollUntil(within: .nanoseconds(Self.watchWaitMax), every: .milliseconds(200)) {
            self.progress?.watches.allSatisfy(isDone) != false
        }
    }

    /// Attaches a key to a short lease, because those of the workload may all be long or gone.
    private func abandonLease(through client: FinalClient) async {
        for _ in 0..<Self.attempts where !Task.isCancelled {
            var id: Int64 = 0
            let isGranted = await client.perform(attempts: Self.attempts) { _, process in
                // The workloads number their leases from a million.
                id = Int64(process - History.firstFinalReadProcess) + 1_000
                return WorkloadOperation("last-grant", .lease(LeaseRequest(.grant, id: id, ttl: 2)))
            }
            guard isGranted else { return }
            if await self.put(Array("progress/\(id)".utf8), lease: id, attempts: 1, through: client)
            {
                return
            }
        }
    }

    /// Waits until no short lease has a key.
    ///
    /// A new leader renews every lease and adds an election timeout, which is below the shortest TTL.
    private func awaitExpiry(through client: FinalClient) async {
        let leases = self.progress?.leases ?? []
        let ttl = self.recorder.inspect { history in
            history.leaseCalls.filter {
                $0.request.action == .grant && leases.contains($0.request.id)
            }
            .map { max($0.request.ttl, min($0.answer?.ttl ?? 0, 90)) }.max() ?? 0
        }
        var request = RangeRequest()
        (request.key, request.rangeEnd) = ([0], [0])
        let clock = self.recorder.clock
        let limit = clock.now + Self.leaseWaitMax
        var (term, renewal) = (UInt64(0), clock.now)
        while clock.now < min(limit, renewal + 2 * ttl * Self.second + Self.leaseGrace) {
            if case .range(let response)? = try? await client.store.perform(.range(request)) {
                guard response.kvs.contains(where: { leases.contains($0.lease) }) else { return }
                if let newer = response.header?.raftTerm, newer > term {
                    (term, renewal) = (newer, clock.now)
                }
            }
            guard (try? await Task.sleep(for: .milliseconds(200))) != nil else { return }
        }
    }

    private func put(
        _ key: [UInt8],
        lease: Int64 = 0,
        attempts: Int = Self.attempts,
        through client: FinalClient
    ) async -> Bool {
        await self.write(key, attempts: attempts, through: client) { symbols, process in
            .put(
                key: symbols.intern(key),
                value: symbols.intern("last.\(process)"),
                lease: lease,
                wantsPrevious: false
            )
        }
    }

    /// With the `kubernetes` workload, the write has the form of kube-apiserver's.
    @discardableResult
    private func write(
        _ key: [UInt8],
        attempts: Int = Self.attempts,
        needsKey: Bool = false,
        through client: FinalClient,
        _ step: (inout SymbolTable, Int32) -> Step
    ) async -> Bool {
        let isGuarded = self.session.experiment.workload.kind.writesOnlyGuarded
        for attempt in 0..<attempts where !Task.isCancelled {
            if attempt > 0 { try? await Task.sleep(for: .milliseconds(300)) }
            var revision: Int64 = 0
            if isGuarded,
                case .range(let found)? = try? await client.store.perform(
                    .range(RangeRequest(key: key))
                )
            {
                revision = found.kvs.first?.modRevision ?? 0
            }
            if isGuarded, needsKey, revision == 0 { continue }
            let isAnswered = await client.perform(attempts: 1) { symbols, process in
                let key = symbols.intern(key)
                let transaction = Transaction(
                    compares: isGuarded
                        ? [Comparison(key: key, target: .modRevision, number: revision)] : [],
                    success: [step(&symbols, process)],
                    failure: isGuarded ? [.range(RangeStep(key: key))] : []
                )
                return WorkloadOperation(
                    "last-write",
                    .transaction(transaction, isSerializable: false)
                )
            }
            if isAnswered, self.recorder.inspect({ $0.operations.last?.succeeded != false }) {
                return true
            }
        }
        return false
    }
}
