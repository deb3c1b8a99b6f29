import Clusters
import Histories
import Launchers
import Experiments
import ClusterModel
import Faults
import LabPlatform
import Platform
import Supervision

/// Starts and ends the user's programs through a run's supervisor.
struct ProgramRun: Sendable {
    /// How long a restarted instance must have run at the end, so that a crash loop does not pass.
    private static let stableTime = Duration.seconds(5)

    let session: RunSession
    let client: ControlClient
    let journal: ServiceJournal

    private var programs: [Program] { self.session.experiment.programs }

    /// Starts each program when the one before it is ready.
    func start() async throws {
        guard !self.programs.isEmpty else { return }
        let shared = self.session.directory.file("program.data")
        try Files.makeDirectories(shared)
        var environment = Environment.all()
        for (name, value) in try await ClientSettings(of: self.client.status()).variables() {
            environment[name] = value
        }
        environment["TERN_SHARED_DIR"] = shared
        environment["TERN_DURATION"] =
            "\((self.session.experiment.duration - 1) / 1_000_000_000 + 1)"
        // With it, Python's print writes a line in pieces, between which another thread may write.
        environment["PYTHONUNBUFFERED"] = nil
        let cutOff = self.session.script.schedule.steps.filter { $0.fault.link != nil }.flatMap(
            \.fault.targets
        )
        for program in self.programs {
            environment["TERN_INSTANCES"] = "\(program.count)"
            var service = try program.service.located()
            let instances = program.names.map { name in
                service.name = name
                return service
            }
            let canBeCutOff = cutOff.contains { $0.needsProgram || program.names.contains("\($0)") }
            if canBeCutOff, !self.session.experiment.hasEtcdAPI {
                self.session.note(
                    "each instance of \(program.service.name) has its own network namespace, and so its own 127.0.0.1"
                )
            }
            try await self.client.send(
                .launch(
                    instances: instances,
                    environment: environment,
                    canBeCutOff: canBeCutOff,
                    hasElection: self.session.experiment.election != nil
                )
            )
        }
    }

    /// Waits for the instances that are to exit by themselves, and stops the rest.
    func finish() async throws {
        let start = ContinuousClock.now
        for program in self.programs {
            guard let wait = program.wait else { continue }
            for name in program.names
            where await !self.isOver(name) && !self.session.liveState.endsEarly {
                self.session.printer.say(
                    "waiting up to \(SpanText.print(wait)) for \(name) to exit"
                )
                if await pollUntil(
                    within: start + .nanoseconds(wait) - .now,
                    { await self.isOver(name) }
                ) {
                    continue
                }
                try Task.checkCancellation()
                self.journal.recordOverdue(name, after: SpanText.print(wait))
            }
        }
        for name in self.programs.flatMap(\.names) where !self.session.liveState.endsEarly {
            if await pollUntil(
                within: Self.stableTime * 3,
                every: .milliseconds(100),
                { await self.hasRecovered(name) }
            ) {
                continue
            }
            self.session.recorder.doubt(
                .noRecovery,
                "\(name) did not stay ready for \(SpanText.whole(Self.stableTime)) after the last heal; see logs/\(name).log."
            )
        }
        await self.stop()
    }

    private func hasRecovered(_ name: String) async -> Bool {
        guard self.journal.hasCrashed(name) else { return true }
        guard let process = await self.process(of: name), process.state == .running,
            let start = process.startedAt
        else { return false }
        return .nanoseconds(MonotonicClock.now() - start) >= Self.stableTime
    }

    private func process(of name: String) async -> MemberSnapshot? {
        try? await self.client.status().services?.first { $0.member == name }
    }

    /// Whether an instance has no process, and gets none by itself.
    private func isOver(_ name: String) async -> Bool {
        await [.stopped, .failed].contains(self.process(of: name)?.state)
    }

    /// Stops the programs in reverse order, and waits until their exits are on record.
    func stop() async {
        for program in self.programs.reversed() {
            await withDiscardingTaskGroup { group in
                for name in program.names {
                    group.addTask {
                        guard (try? await self.client.send(.stop(members: [name]))) != nil else {
                            return
                        }
                        await pollUntil(within: .seconds(10)) { self.journal.hasEnded(name) }
                    }
                }
            }
        }
    }
}
