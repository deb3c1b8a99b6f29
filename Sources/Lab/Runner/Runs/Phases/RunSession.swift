package import LabEvents
import Supervision
import Clusters
package import Experiments
import Basics
package import ClusterModel
import Faults
import Foundation
import Histories
import Platform
import Reports
import TerminalText
import Verdicts
import WorkloadMessages
import Workloads

/// The part of a run that is the same on every cluster: its history, load, online check and report.
package final class RunSession: Sendable {
    struct Interrupted: ExitCoded {
        let description = "interrupted"
        var exitCode: Int32 { 130 }
    }

    /// What a history's header says about the run, besides its experiment.
    package struct Facts {
        var seed: UInt64
        var cluster: String
        var store: String
        var security: String
        /// The header fields of the store flags.
        var settings: [LabEvent.Field] = []
        /// The command that repeats the run.
        var command: String
        /// The key prefix of a run in a store that has other clients.
        var prefix: String?
        /// The kind of links; nil for a cluster that the lab did not start.
        var links: String?
        var lacks: [StoreFeature] = []
        var dependencies: [String] = []
        var hasPrivateData = false
        var extraTime = Duration.zero
        var apiservers: [String] = []
        var hasEndpoint = false
        var ownsCluster = false
    }

    package let experiment: Experiment
    package let directory: RunDirectory
    let script: RunScript
    let lacks: [StoreFeature]
    /// Whether the cluster ends with the run.
    let ownsCluster: Bool
    /// The time that waits for the cluster allow for its data and its election timeout.
    let extraTime: Duration
    /// The confinement of the workload in a store that has other clients.
    let namespace: Namespace?
    /// The start of all keys of the workload; empty if it has the cluster to itself.
    let keyPrefix: String
    package let recorder: RunRecorder
    /// Nil unless the workload is the user's own.
    let generator: OwnGenerator?
    package let liveState = LiveRunState()
    package let printer = ProgressPrinter()

    /// Writes the resolved experiment and the history's header.
    package init(
        _ experiment: Experiment,
        _ script: RunScript,
        in directory: RunDirectory,
        facts: Facts
    ) throws {
        self.experiment = experiment
        self.directory = directory
        self.script = script
        self.lacks = facts.lacks
        self.ownsCluster = facts.ownsCluster
        self.extraTime = facts.extraTime
        // A snapshot may still have the leases of an earlier run with the same seed.
        var namespace = facts.prefix.map {
            Namespace(
                prefix: Array($0.utf8),
                random: facts.hasPrivateData ? .random(in: 0 ... .max) : facts.seed
            )
        }
        namespace?.masksOthers = facts.hasPrivateData
        self.namespace = namespace
        self.keyPrefix = facts.prefix ?? ""
        let text = experiment.resolvedText(schedule: script.schedule, seed: facts.seed)
        try Files.writeAtomically(Array(text.utf8), to: directory.experiment)
        let clock = RunClock()
        let apiservers = experiment.workload.kind.needsAPIServers ? facts.apiservers : []
        let balancers = facts.hasEndpoint && !apiservers.isEmpty ? [ControlPlaneEndpoint.name] : []
        let header = HeaderKey.fields([
            .run: directory.id, .experiment: experiment.name, .seed: "\(facts.seed)",
            .cluster: facts.cluster, .store: facts.store, .security: facts.security,
            .workload: experiment.workloadName,
            .reads: experiment.workload.reads.rawValue,
            .clients: "\(experiment.clients)", .rate: experiment.rateText,
            .startedAt: ISO8601DateFormatter().string(from: Date()),
            .command: facts.command, .lab: Release.text, .epoch: "\(clock.epoch)",
            .title: experiment.title, .description: experiment.summary,
            .clientTimeout: experiment.clientTimeout.map { "\($0)" },
            .program: experiment.programs.isEmpty
                ? nil : experiment.programs.map(\.text).joined(separator: "; "),
            .election: experiment.election,
            .dependencies: facts.dependencies.headerValue,
            .apiservers: apiservers.headerValue,
            .lacks: facts.lacks.map(\.rawValue).headerValue, .prefix: facts.prefix,
            .links: facts.links,
            .finalRequests: experiment.own.map { "\(Set($0.final).count)" },
        ])
        let workload =
            experiment.own != nil
            ? nil
            : experiment.model.workload(
                experiment.workload,
                clients: experiment.clients,
                seed: script.workloadSeed
            )
        self.recorder = try RunRecorder(
            path: directory.history,
            clock: clock,
            header: header + [experiment.effectiveExpectations.field] + facts.settings,
            members: script.members + apiservers + balancers,
            workload: workload,
            hasForeignWrites: facts.prefix != nil
        )
        self.generator = experiment.own.map {
            [recorder = self.recorder, liveState = self.liveState] in
            OwnGenerator(
                $0,
                seed: script.workloadSeed,
                in: directory,
                recorder: recorder,
                liveState: liveState
            )
        }
        for event in script.unsupported { self.recorder.record(event) }
        for event in script.assessed { self.recorder.record(event) }
    }

    /// Prints the run, its cluster and its workload, and then `details`.
    func announce(on cluster: String, seed: UInt64, _ details: [String]) {
        let experiment = self.experiment
        let load =
            ", \(Figures.quantity(experiment.clients, "client")), \(experiment.rateText) op/s"
        let lines = [
            "run \(self.directory.id): \(experiment.name) on \(cluster), seed \(seed)",
            "workload \(experiment.workloadName)\(experiment.hasWorkload ? load : "") for \(experiment.durationText)",
        ]
        let flags = experiment.flags.map { "flag \($0.chosen(seed: seed).argument)" }
        let settings = experiment.settings.map { "setting \($0)".escapingControls }
        let unsupported = self.script.unsupported.map { "left out \($0.step): \($0.reason)" }
        let variables = experiment.inheritedVariables.distinct.map {
            "variable \($0) from the caller"
        }
        for line in lines + flags + settings + variables + details + unsupported {
            self.printer.say(line)
        }
    }

    /// Records a sentence, and prints it.
    func note(_ sentence: String) {
        self.recorder.note(sentence)
        self.printer.say("note: \(sentence)")
    }

    /// Records a reason for an Inconclusive verdict, and prints it.
    func doubt(_ reason: Undecided.Reason, _ sentence: String) {
        self.recorder.doubt(reason, sentence)
        self.printer.say(sentence)
    }

    /// Records `body`, then reads the run back from its directory, checks it and writes its reports.
    ///
    /// Cancelling the task throws `Interrupted`.
    func record(_ body: () async throws -> Void) async throws -> RunReport {
        do {
            defer {
                self.recorder.finish()
                self.printer.clear()
            }
            try await body()
        } catch {
            guard Task.isCancelled || error is CancellationError else { throw error }
            self.printer.say("partial history: \(self.directory.history)")
            throw Interrupted()
        }
        if let failure = self.recorder.failure { throw failure }
        let report = try RunFiles(path: self.directory.path).report()
        try report.write(to: self.directory)
        return report
    }

    /// Runs `body` and then `cleanUp`, which neither an error nor a cancellation cuts short.
    static func doing<Result>(
        _ body: () async throws -> Result,
        cleanUp: @escaping @Sendable (_ succeeded: Bool) async -> Void
    ) async throws -> Result {
        do {
            let result = try await body()
            await Task { await cleanUp(true) }.value
            return result
        } catch {
            await Task { await cleanUp(false) }.value
            throw error
        }
    }

    /// Runs the load, with the online check, the progress line and the faults, if there are any.
    func work(
        _ load: LoadGenerator,
        _ canary: CanaryClient?,
        _ schedule: ScheduleRunner?
    ) async throws {
        await load.prepare()
        self.enter(.load)
        await canary?.start()
        let start = self.recorder.clock.now
        let end =
            schedule != nil && self.experiment.extendsLoad
            ? Int64.max : start + self.experiment.duration
        let watching = [
            Task { await self.checkMeanwhile(under: schedule?.client) },
            Task { await self.showProgress(from: start, loadEnd: end) },
        ]
        defer { for task in watching { task.cancel() } }
        await withDiscardingTaskGroup { group in
            group.addTask { await load.run(from: start, to: end, liveState: self.liveState) }
            group.addTask { await schedule?.run(from: start) }
        }
        self.recorder.record(LoadEndEvent(), at: min(end, self.recorder.clock.now))
        // The final heal must not be what ends an outage.
        await canary?.awaitService()
        try Task.checkCancellation()
        if let failure = self.recorder.failure { throw failure }
    }

    /// Ends the load at the first violation: what comes after it shows nothing more.
    private func checkMeanwhile(under supervisor: ControlClient?) async {
        // Asked after the file was read, the supervisor knows of every fault that has affected it.
        var expectations = self.experiment.effectiveExpectations
        // An audit looks for all symptoms, and only wrong data makes the later ones meaningless.
        if self.experiment.isAudited {
            (expectations.watch, expectations.lease, expectations.users) = (false, false, false)
        }
        var sweeper = RunSweeper(path: self.directory.history, against: expectations) {
            history in
            let begun = try await supervisor?.faults().map(\.fault) ?? []
            return history.hasEvents(of: begun) ? history : nil
        }
        do {
            let violation = try await sweeper.run { time, _ in self.liveState.checked(until: time) }
            guard let violation else { return }
            self.liveState.violated(violation)
            let sentence = "the load stops because of a violation: \(violation.sentence)"
            self.recorder.note(sentence)
            self.printer.say("load stopped at the first violation")
        } catch {
            guard !Task.isCancelled else { return }
            self.liveState.stopChecking("\(error)")
            let sentence = "the online check stopped: \(error)"
            self.recorder.note(sentence)
        }
    }

    /// False once the lab has waited for a recovery in vain, after which it does not wait long again.
    var hasRecovered: Bool {
        self.recorder.inspect { history in
            !history.events(of: Undecided.self).contains {
                [.noRecovery, .faultNotHealed].contains($0.event.reason)
            }
        }
    }

    /// The time for a final request of a user-defined workload; nil in any other phase, or without a recovery.
    var finalTimeout: Duration? {
        guard self.liveState.snapshot.phase == .final, self.hasRecovered else { return nil }
        return self.experiment.own?.finalTimeout
    }

    /// Records the harness delays since `start`.
    func record(_ delays: [LabDelay], since start: Int64) {
        for delay in delays where delay.time >= start {
            self.recorder.record(delay, at: delay.time)
        }
    }

    package func enter(_ phase: RunPhase) {
        self.liveState.enter(phase)
        self.recorder.record(phase)
    }

    /// Runs a part of the setup, with a progress line if it takes long.
    func waiting<Result>(
        for subject: String,
        _ body: () async throws -> Result
    ) async rethrows -> Result {
        let wait = self.liveState.beginWait(for: subject)
        let start = self.recorder.clock.now
        let progress = Task {
            try await Task.sleep(for: .seconds(2))
            await self.showProgress(from: start)
        }
        defer {
            progress.cancel()
            self.printer.clear()
            self.liveState.end(wait)
        }
        return try await body()
    }

    /// Shows the progress line until the task is cancelled.
    func showProgress(from start: Int64, loadEnd: Int64 = .max) async {
        var before = self.recorder.counts
        var time = self.recorder.clock.now
        while (try? await Task.sleep(nanoseconds: UInt64(self.printer.interval))) != nil {
            let counts = self.recorder.counts
            let now = self.recorder.clock.now
            let ended = counts.total - before.total
            var progress = RunProgress(
                elapsed: now - start,
                duration: max(
                    now - start,
                    self.experiment.duration + self.liveState.snapshot.overrun
                ),
                operationsPerSecond: Double(ended) * 1e9 / Double(max(1, now - time)),
                counts: counts,
                liveState: self.liveState.snapshot
            )
            progress.now = MonotonicClock.now()
            progress.mayLastLonger = self.experiment.extendsLoad
            progress.hasLoadEnded = now > loadEnd || self.liveState.isLoadOver
            progress.hasRequests = self.experiment.hasWorkload && progress.liveState.phase != .setup
            progress.isChecking =
                self.experiment.model.hasRevisions && progress.liveState.checkProblem == nil
                && progress.liveState.phase != .setup
            progress.hasLeaders = !self.lacks.contains(.leader)
            progress.hasTerms = self.recorder.inspect(\.subject.hasTerms)
            self.printer.show(progress)
            (before, time) = (counts, now)
        }
    }
}

extension RunSession.Facts {
    /// The facts of a cluster that the lab runs.
    package init(of cluster: ResolvedCluster, seed: UInt64, command: String, prefix: String?) {
        self.init(
            seed: seed,
            cluster: cluster.name,
            store: cluster.subjectName,
            security: cluster.security,
            settings: cluster.headerFields,
            command: command,
            prefix: prefix,
            links: cluster.recordedLinks,
            lacks: cluster.lacks,
            dependencies: cluster.dependencyNames,
            hasPrivateData: cluster.hasPrivateData,
            extraTime: cluster.extraTime,
            apiservers: cluster.apiserverNames,
            hasEndpoint: cluster.kubernetes?.endpoint != nil
        )
    }
}
