import Basics
import Checkers
import Clusters
import Faults
import Histories
import NIOCore
import NIOPosix
package import Reports
import Verdicts
import Workloads

package struct ExperimentRun: Sendable {
    package struct Interrupted: ExitCoded {
        package let description: String
        package var exitCode: Int32 { 130 }
    }

    let plan: RunPlan
    let recorder: RunRecorder
    let board = RunBoard()
    let printer = ProgressPrinter()

    /// Prepares a run: its directory says what will happen, but nothing is started.
    package init(_ plan: RunPlan) throws {
        self.plan = plan
        try plan.write()
        let clock = RunClock()
        self.recorder = try RunRecorder(
            path: plan.directory.history,
            clock: clock,
            header: plan.header + [.init("epoch", "\(clock.epoch)")],
            members: plan.script.members,
            workload: plan.experiment.workload.workload(
                clients: plan.experiment.clients,
                seed: plan.script.workloadSeed
            ),
            formatVersionMin: plan.script.hasRestore ? 3 : HistoryWriter.formatVersion
        )
    }

    /// Runs it to its verdict; cancelling the task ends everything and throws `Interrupted`.
    package func run() async throws -> RunReport {
        self.announce()
        do {
            try await self.withCluster { supervisor in
                try await self.disturb(supervisor.client)
            }
        } catch {
            self.recorder.finish()
            self.printer.clear()
            guard Task.isCancelled || error is CancellationError else { throw error }
            self.printer.say("partial history: \(self.plan.directory.history)")
            throw Interrupted(description: "interrupted")
        }
        self.recorder.finish()
        self.printer.clear()
        if let failure = self.recorder.failure { throw failure }
        return try self.conclude()
    }

    private func withCluster(
        _ body: (SupervisorProcess) async throws -> Void
    ) async throws {
        self.enter("setup")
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
        do {
            try await body(supervisor)
            await Self.shielded { await supervisor.end(isOrderly: true) }
        } catch {
            await Self.shielded { await supervisor.end(isOrderly: false) }
            throw error
        }
    }

    /// Does something to its end although the task may be cancelled: whatever ends a run must not
    /// itself be cut short by what ended it.
    private static func shielded(_ body: @escaping @Sendable () async -> Void) async {
        await Task { await body() }.value
    }

    /// Everything that happens while the cluster runs.
    private func disturb(_ client: ControlClient) async throws {
        let group = MultiThreadedEventLoopGroup.singleton
        let roster = RunRoster(
            try ClusterAccess(self.plan.cluster),
            names: self.plan.script.members
        )
        let events = RunEvents(recorder: self.recorder, board: self.board, roster: roster)
        await events.record(self.plan.cluster, at: 0)
        let following = Task { await events.follow(client) }
        defer { following.cancel() }
        let load = LoadGenerator(
            self.plan.experiment,
            roster: roster,
            recorder: self.recorder,
            group: group
        )
        do {
            try await self.awaitReady(client)
            try await load.prepare()
            let nemesis = NemesisDriver(
                plan: self.plan,
                client: client,
                events: events,
                roster: roster,
                recorder: self.recorder,
                board: self.board,
                printer: self.printer
            )
            let start = self.recorder.clock.now
            try await self.work(load, nemesis)
            try await self.close(nemesis, roster)
            await self.recordDelays(client, since: start)
        } catch {
            await Self.shielded { await load.shutdown() }
            throw error
        }
        await Self.shielded { await load.shutdown() }
    }

    private func awaitReady(_ client: ControlClient) async throws {
        try await ClusterReadiness(client: client).wait()
        let status = try await client.status()
        self.board.leads(status.leader, term: Int64(clamping: status.term))
    }

    /// The load with its faults, the online check and the progress line.
    private func work(_ load: LoadGenerator, _ nemesis: NemesisDriver) async throws {
        self.enter("load")
        let start = self.recorder.clock.now
        let end = start + self.plan.experiment.duration
        let watching = [
            Task { await self.checkMeanwhile(nemesis) },
            Task { await self.showProgress(from: start) },
        ]
        defer { for task in watching { task.cancel() } }
        await withDiscardingTaskGroup { group in
            group.addTask { await load.run(from: start, to: end, board: self.board) }
            group.addTask { await nemesis.run(from: start) }
        }
        try Task.checkCancellation()
        if let failure = self.recorder.failure { throw failure }
    }

    /// Ends the load at the first violation: what comes after it shows nothing more.
    private func checkMeanwhile(_ nemesis: NemesisDriver) async {
        var sweeper = RunSweeper(path: self.plan.directory.history, held: self.plan.experiment.held)
        {
            try await nemesis.faults().count(where: \.isRestore)
        }
        do {
            guard let violation = try await sweeper.run() else { return }
            self.board.violated(violation.sentence)
            let sentence = "the load stops because of a violation: \(violation.sentence)"
            self.recorder.event("note", [.init("text", sentence)])
            self.printer.say(sentence)
        } catch {
            guard !Task.isCancelled else { return }
            let sentence = "the online check stopped: \(error)"
            self.recorder.event("note", [.init("text", sentence)])
        }
    }

    /// Heals, waits for the cluster to come back, and reads what it ended with.
    private func close(_ nemesis: NemesisDriver, _ roster: RunRoster) async throws {
        self.enter("recovery")
        // The event of the last operation may still be on its way.
        if let cluster = try ClusterDirectory(path: self.plan.directory.path).cluster() {
            try roster.follow(cluster)
        }
        let finale = RunFinale(
            roster: roster,
            recorder: self.recorder,
            group: MultiThreadedEventLoopGroup.singleton
        )
        defer { Task { await finale.shutdown() } }
        // The store is not held to a recovery that the lab prevents.
        let silent = await nemesis.healAll() ? try await finale.awaitRecovery() : []
        if !silent.isEmpty {
            self.recorder.doubt(
                "The cluster did not recover: no linearizable read succeeded through "
                    + "\(silent.joined(separator: ", ")) within "
                    + "\(RunFinale.recoveryMax / 1_000_000_000) s after all faults were healed."
            )
        }
        self.enter("final")
        let unread = await finale.readEverything()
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
        var delays = self.recorder.delays
        do {
            guard case .delays(let links) = try await client.send(.delays) else { return }
            delays += links.map {
                LabDelay(place: $0.place, time: $0.time - origin, length: $0.length)
            }
        } catch {
            self.recorder.doubt("The supervisor's delays could not be retrieved: \(error).")
        }
        for delay in delays where delay.time >= start {
            let event = delay.event
            self.recorder.event(event.name, event.fields, at: event.time)
        }
    }

    private func enter(_ phase: String) {
        self.board.enter(phase)
        self.recorder.event("phase", [.init("name", phase)])
    }

    private func showProgress(from start: Int64) async {
        var before = self.recorder.counts
        var time = self.recorder.clock.now
        while (try? await Task.sleep(nanoseconds: UInt64(self.printer.interval))) != nil {
            let counts = self.recorder.counts
            let now = self.recorder.clock.now
            let ended = counts.total - before.total
            self.printer.show(
                RunProgress(
                    elapsed: now - start,
                    duration: self.plan.experiment.duration,
                    operationsPerSecond: Double(ended) * 1e9 / Double(max(1, now - time)),
                    counts: counts,
                    board: self.board.snapshot
                )
            )
            (before, time) = (counts, now)
        }
    }
}
