import Clusters
import Faults
import LabPlatform
import Platform
import Verdicts

/// The instances of the user's program during a run.
struct ProgramRun: Sendable {
    let program: Program
    let journal: ProgramJournal
    private(set) var instances: [Instance] = []

    /// Prepares the instances for a cluster that is ready, and starts none.
    init(
        _ program: Program,
        schedule: FaultSchedule,
        status: ClusterStatus,
        access: ClusterAccess,
        session: RunSession
    ) async throws {
        self.program = program
        self.journal = ProgramJournal(session)
        let shared = session.directory.file("program.data")
        try Files.makeDirectories(shared)
        var environment = Environment.all()
        for (name, value) in try ClientSettings(of: status).variables() {
            environment[name] = value
        }
        environment["TERN_SHARED_DIR"] = shared
        environment["TERN_INSTANCES"] = "\(program.instances)"
        environment["TERN_DURATION"] = "\((session.experiment.duration - 1) / 1_000_000_000 + 1)"
        environment["PYTHONUNBUFFERED"] = "1"
        let needsProxies = schedule.steps.contains {
            $0.fault.link != nil && program.isTarget(of: $0.fault)
        }
        let guardian = try await Guardian.start()
        for name in program.names {
            let links = needsProxies ? try await InstanceLinks(access) : nil
            if let links {
                environment[LabState.variable(for: "endpoints")] = await links.endpoints()
            }
            environment["TERN_INSTANCE"] = name
            let plan = ProcessPlan(
                program.executable ?? program.command[0],
                Array(program.command.dropFirst()),
                environment: environment,
                workingDirectory: program.directory
            )
            self.instances.append(
                try Instance(
                    name,
                    plan: plan,
                    links: links,
                    journal: self.journal,
                    guardian: guardian
                )
            )
        }
    }

    func start() async throws {
        for instance in self.instances { try await instance.start() }
    }

    /// Waits for the instances if they are to exit by themselves, and stops the rest.
    func finish() async throws {
        let session = self.journal.session
        if let wait = self.program.wait {
            let deadline = ContinuousClock.now + .nanoseconds(wait)
            for instance in self.instances where !session.board.endsEarly {
                if await instance.exits(within: .zero) { continue }
                session.printer.say(
                    "waiting up to \(SpanText.print(wait)) for \(instance.name) to exit"
                )
                if await instance.exits(within: deadline - .now) { continue }
                try Task.checkCancellation()
                self.journal.record(.overdue, of: instance.name, text: SpanText.print(wait))
            }
        }
        await self.stop()
    }

    func stop() async {
        await withDiscardingTaskGroup { group in
            for instance in self.instances {
                group.addTask { await instance.end(with: Signals.terminate) }
            }
        }
    }
}
