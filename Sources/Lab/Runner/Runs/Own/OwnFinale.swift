import Basics
import Experiments
import Faults
import Histories
import LabEvents
import Timelines
import Verdicts

/// The end of a run with a user-defined workload: a write, the final requests through each member, and each kind of request again.
struct OwnFinale {
    private static let attempts = 3
    private static let pause = Duration.milliseconds(300)
    private static let pauseMax = Duration.seconds(5)

    private let generator: OwnGenerator
    private let session: RunSession
    private let clients: [OwnClient]
    private let probes: [OwnProbe]

    init(_ generator: OwnGenerator, on target: any LoadTarget, session: RunSession) {
        self.generator = generator
        self.session = session
        self.clients = target.routes.map {
            OwnClient(of: $0.name, through: $0.connect(nil, nil), session: session)
        }
        self.probes = target.routes.compactMap {
            OwnProbe(of: $0.name, on: target, session: session)
        }
    }

    func run(awaitingMembers catchUp: FinalCatchUp?) async throws {
        // The checker must see these writes in the final answers.
        if !self.session.liveState.endsEarly { await self.proveProgress() }
        try await catchUp?.run()
        await self.sendFinalRequests()
        // Before the final requests, so many writes could hide a lost one.
        if !self.session.liveState.endsEarly, self.session.hasRecovered {
            await self.repeatPendingKinds()
        }
        for client in self.clients { await client.shutdown() }
        try Task.checkCancellation()
    }

    private func sendFinalRequests() async {
        let requests = self.generator.workload.final
        let wait = self.session.liveState.beginWait(for: "the final requests")
        defer { self.session.liveState.end(wait) }
        if !requests.isEmpty { try? await Task.sleep(for: RunFinale.replicationTime) }
        for request in requests {
            // No finding counts without this answer, so the other requests would only take time.
            guard await self.send(request) else { break }
        }
    }

    private func proveProgress() async {
        self.session.recorder.record(
            ProgressEvent(members: self.clients.map(\.name), needsOnlyOne: true, watches: [])
        )
        for _ in 0..<Self.attempts where !Task.isCancelled {
            var hasWritten = false
            for probe in self.probes {
                if await probe.error(of: .write) == nil { hasWritten = true }
            }
            if hasWritten { return }
            try? await Task.sleep(for: Self.pause)
        }
    }

    /// Goes on with the generator's requests until each kind that worked at first has succeeded after the last heal.
    ///
    /// A kind that fails gets the whole time. One that does not come up may belong only to the start of the load.
    private func repeatPendingKinds() async {
        let kinds = self.session.recorder.inspect { RequestRecovery(of: $0).pending }
        var pending = Set(kinds.map(\.name))
        var failing = Set(kinds.filter(\.hasFailed).map(\.name))
        let wait = self.session.liveState.beginWait(for: "each kind of request to succeed")
        defer { self.session.liveState.end(wait) }
        let clock = self.session.recorder.clock
        let deadline = clock.now + RunFinale.settlingMax
        var count = 0
        var random = SeededRandom(seed: self.generator.seed)
        while !pending.isEmpty, !self.probes.isEmpty, clock.now < deadline, !Task.isCancelled {
            if count >= OwnProbe.requestsMax {
                guard !pending.isDisjoint(with: failing) else { return }
                try? await Task.sleep(for: .seconds(1 / self.session.experiment.rate))
            }
            // A random order keeps a generator's cycle from giving one member the same kind each time.
            let probe = self.probes.randomElement(using: &random)
            guard let (request, outcome, _) = await probe?.sendNext() else { return }
            if outcome == .ok { pending.remove(request.name) } else { failing.insert(request.name) }
            count += 1
        }
    }

    /// Sends a request through each member; false if it lacks an answer that the checker needs.
    ///
    /// A member gets the whole time if it must answer, or while no member has answered.
    private func send(_ request: OwnRequest) async -> Bool {
        let faults = self.session.liveState.snapshot.faults
        let due = self.session.recorder.inspect {
            $0.membersDueToAnswer(request.isReadOnly ? .read : .write)
        }.filter { !faults.haveDamaged($0, at: .max) }
        let limit = self.session.finalTimeout ?? .nanoseconds(RunFinale.settlingMax)
        var unanswered = self.clients
        var timeSpent: [String: Duration] = [:]
        var pause = Self.pause
        var isAnswered: Bool { unanswered.count < self.clients.count }
        for round in 0... {
            let clients = unanswered.filter {
                (round < Self.attempts || due.contains($0.name) || !isAnswered)
                    && timeSpent[$0.name, default: .zero] < limit
            }
            guard !clients.isEmpty, !Task.isCancelled else { break }
            if round > 0 {
                try? await Task.sleep(for: pause)
                for client in clients { timeSpent[client.name, default: .zero] += pause }
                pause = min(pause * 2, Self.pauseMax)
            }
            for client in clients where !Task.isCancelled {
                let start = ContinuousClock.now
                if await client.send(request, label: History.finalLabel).outcome == .ok {
                    unanswered.removeAll { $0.name == client.name }
                }
                timeSpent[client.name, default: .zero] += ContinuousClock.now - start
            }
        }
        return isAnswered && !unanswered.contains { due.contains($0.name) }
    }
}
