import Basics
import Clusters
import Faults
import Platform
package import Reports
import Verdicts
import WorkloadMessages
import Workloads

/// A run on a cluster that the lab starts.
package struct ExperimentRun: Sendable {
    let plan: RunPlan
    let session: RunSession

    private var recorder: RunRecorder { self.session.recorder }
    private var board: RunBoard { self.session.board }
    private var printer: ProgressPrinter { self.session.printer }

    /// Prepares a run: its directory says what will happen, but nothing is started.
    package init(_ plan: RunPlan) throws {
        self.plan = plan
        let facts = RunSession.Facts(
            seed: plan.seed,
            cluster: plan.cluster.name,
            store: plan.store,
            security: plan.cluster.security,
            settings: plan.settings,
            command: plan.command,
            prefix: plan.experiment.program.map { _ in Program.workloadPrefix },
            links: plan.cluster.recordedLinks
        )
        self.session = try RunSession(
            plan.experiment,
            plan.script,
            in: plan.directory,
            facts: facts
        )
    }

    /// Runs it to its verdict; cancelling the task ends everything and throws.
    package func run() async throws -> RunReport {
        let cluster = self.plan.cluster
        let program =
            self.plan.experiment.program.map {
                [
                    "program \($0.text) as \($0.names.joined(separator: ", ")), with its output in logs/"
                ]
            } ?? []
        self.session.announce(
            on:
                "\(cluster.name) (\(cluster.members.count) × \(ClusterText.stores(cluster.stores)))",
            seed: self.plan.seed,
            program + self.plan.schedule.steps.map { "  \($0)" }
                + self.plan.forecast.sentences.map { "note: \($0)" }
        )
        let report = try await self.session.record {
            let events = try await self.withCluster { try await self.disturb($0.client) }
            await events.recordLogs(in: ClusterDirectory(path: self.plan.directory.path).logsPath)
        }
        try self.tidyData(keeps: report.status != .holds || self.plan.options.keepsData)
        return report
    }

    private func tidyData(keeps: Bool) throws {
        let directory = ClusterDirectory(path: self.plan.directory.path)
        if keeps, self.plan.cluster.filtersPackets {
            self.printer.say(
                "note: the data on other hosts is never kept; the members' logs are in logs/"
            )
        }
        if !keeps, let use = try DirectoryUse.first(among: [directory.dataPath]) {
            self.printer.say("note: the data of this run is kept: \(use)")
        } else if !keeps {
            try [directory.dataPath, directory.secretsPath].forEach(Files.remove)
        } else if Files.exists(directory.secretsPath) {
            self.printer.say(
                "note: tern-secrets/ and data/ of this run contain its keys and passwords;"
                    + " exclude them when you share the run"
            )
        }
    }

    private func withCluster(
        _ body: (SupervisorProcess) async throws -> RunEvents
    ) async throws -> RunEvents {
        self.session.enter(.setup)
        let directory = ClusterDirectory(path: self.plan.directory.path)
        try directory.prepare(self.plan.cluster, source: self.plan.experiment.clusterFile)
        let supervisor = try await SupervisorProcess.start(
            in: directory,
            ownership: .owned,
            reservation: self.plan.reservation,
            executable: self.plan.options.executable
        )
        // Only so that tern ps can list it; a run does not fail because it cannot be shown.
        let catalog = ClusterCatalog()
        try? catalog.announce(run: directory)
        defer { catalog.withdraw(run: directory) }
        return try await RunSession.doing {
            try await body(supervisor)
        } cleanUp: {
            await supervisor.end(isOrderly: $0)
        }
    }

    /// Everything that happens while the cluster runs.
    private func disturb(_ client: ControlClient) async throws -> RunEvents {
        let roster = RunRoster(
            try ClusterAccess(self.plan.cluster),
            names: self.plan.script.members,
            namespace: self.plan.experiment.program.map { _ in
                Namespace(prefix: Array(Program.workloadPrefix.utf8), random: self.plan.seed)
            }
        )
        let events = RunEvents(recorder: self.recorder, board: self.board, roster: roster)
        await events.record(self.plan.cluster, at: 0)
        let following = Task { await events.follow(client) }
        defer { following.cancel() }
        let users = LoadUsers(self.plan.experiment.workload.users)
        let load = LoadGenerator(
            self.plan.experiment,
            target: roster,
            users: users.all,
            recorder: self.recorder
        )
        try await RunSession.doing {
            try await self.awaitReady(client)
            try await users.add(to: roster.access)
            let instances = try await self.prepareProgram(client, roster, events)
            let nemesis = NemesisDriver(
                self.plan.schedule,
                client: client,
                events: events,
                roster: roster,
                session: self.session,
                instances: instances
            )
            let start = self.recorder.clock.now
            try await RunSession.doing {
                try await instances?.run.start()
                try await self.session.work(load, nemesis)
                try await self.close(nemesis, roster, instances?.run)
            } cleanUp: { _ in
                await instances?.run.stop()
            }
            await self.recordDelays(client, since: start)
        } cleanUp: { _ in
            await load.shutdown()
        }
        return events
    }

    private func prepareProgram(
        _ client: ControlClient,
        _ roster: RunRoster,
        _ events: RunEvents
    ) async throws -> InstanceFaults? {
        guard let program = self.plan.experiment.program else { return nil }
        let schedule = self.plan.schedule
        let run = try await ProgramRun(
            program,
            schedule: schedule,
            status: client.status(),
            access: roster.access,
            session: self.session
        )
        return try InstanceFaults(run, events: events, supervisor: client)
    }

    private func awaitReady(_ client: ControlClient) async throws {
        try await ClusterReadiness(client: client).wait()
        let status = try await client.status()
        self.board.leads(status.leader, term: Int64(clamping: status.term))
    }

    /// Heals, waits for the cluster to come back, and reads what it ended with.
    private func close(
        _ nemesis: NemesisDriver,
        _ roster: RunRoster,
        _ program: ProgramRun?
    ) async throws {
        self.session.enter(.recovery)
        if self.board.snapshot.commands > 0 {
            // A fault from the board may be waiting for this heal, and must not land after the last one.
            await nemesis.healAll()
            while self.board.snapshot.commands > 0 { try await Task.sleep(for: .milliseconds(20)) }
        }
        // The event of the last operation may still be on its way.
        if let cluster = try ClusterDirectory(path: self.plan.directory.path).cluster() {
            try roster.follow(cluster)
        }
        let isHealed = await nemesis.healAll()
        let finale = RunFinale(target: roster, session: self.session)
        defer { Task { await finale.shutdown() } }
        // The store is not held to a recovery that the lab prevents.
        let silent = isHealed ? try await finale.awaitRecovery(hasFailed: nemesis.hasFailed) : []
        var failed: [String] = []
        for member in silent where await nemesis.hasFailed(member) { failed.append(member) }
        if !failed.isEmpty {
            self.recorder.doubt(
                "The cluster did not recover: \(failed.joined(separator: ", ")) exited and stayed down."
            )
        } else if !silent.isEmpty {
            self.recorder.doubt(
                "The cluster did not recover: no linearizable read succeeded through "
                    + "\(silent.joined(separator: ", ")) within "
                    + "\(RunFinale.recoveryMax / 1_000_000_000) s after all faults were healed."
            )
        }
        try await program?.finish()
        self.session.enter(.final)
        let unread = await finale.finish(needsOnlyOne: false)
        if !unread.isEmpty {
            self.recorder.doubt(
                "No final read succeeded through \(unread.joined(separator: ", "))."
            )
        }
        await finale.compareMembers()
        try Task.checkCancellation()
    }

    /// Records how late the lab itself was under the load, at its clients and in the supervisor.
    private func recordDelays(_ client: ControlClient, since start: Int64) async {
        let origin = self.recorder.clock.origin
        var delays: [LabDelay] = []
        do {
            guard case .delays(let links) = try await client.send(.delays) else { return }
            delays += links.map {
                LabDelay(place: $0.place, time: $0.time - origin, length: $0.length)
            }
        } catch {
            self.recorder.doubt("The supervisor's delays could not be retrieved: \(error).")
        }
        self.session.recordDelays(delays, since: start)
    }
}
