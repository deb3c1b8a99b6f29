import Launchers
import Experiments
import Clusters
import ClusterModel
import Faults
import Histories
import LabEvents
import Supervision
import Verdicts
import Workloads

/// The phases of every run on a cluster that is ready: load, recovery and final reads.
struct RunPhases: Sendable {
    private let session: RunSession
    private let target: any LoadTarget
    /// These are nil if the lab knows only the cluster's endpoints.
    private let supervision: RunSupervision?
    private let healer: FaultHealer?
    private let programs: ProgramRun?

    init(_ session: RunSession, on target: any LoadTarget, under supervision: RunSupervision?) {
        self.session = session
        self.target = target
        self.supervision = supervision
        self.healer = supervision.map(FaultHealer.init)
        self.programs = supervision.map {
            ProgramRun(session: session, client: $0.client, journal: $0.events.services)
        }
    }

    func run() async throws {
        let (session, recorder) = (self.session, self.session.recorder)
        let users = LoadUsers(session.experiment.workload.users)
        let load = LoadGenerator(
            session.experiment,
            target: self.target,
            users: users.all,
            generator: session.generator,
            recorder: recorder
        )
        let canary = await CanaryClient(session, on: self.target)
        try await RunSession.doing {
            if let access = self.supervision?.roster.access { try await users.add(to: access) }
            let election = self.supervision.flatMap(ElectionWatch.init)
            let watching = Task { await election?.run() }
            defer { watching.cancel() }
            let holders = self.supervision.map(HolderWaits.init)
            try await self.programs?.start()
            if let election { try await holders?.awaitFirstHolder(seenBy: election) }
            try await self.supervision?.measureRoundTrips()
            try await self.startBackups()
            let sampling = Task { await self.supervision.map(ResourceSampler.init)?.run() }
            defer { sampling.cancel() }
            let timing = Task { await self.measureDelays() }
            defer { timing.cancel() }
            let keys = self.supervision.flatMap(ProgramKeys.init)
            let changes = Task { await keys?.run() }
            defer { changes.cancel() }
            let membership = Task {
                session.experiment.workload.changesMembers == true
                    ? await self.supervision.map(MembershipClient.init)?.run() : nil
            }
            defer { membership.cancel() }
            try await self.target.guarding(session) {
                let schedule = self.supervision.map { ScheduleRunner($0, target: self.target) }
                try await session.work(load, canary, schedule)
            }
            membership.cancel()
            try await self.close(canary) {
                await holders?.awaitFinalHolder()
                await election?.finish()
                await keys?.finish()
            }
            await (membership.value ?? self.memberListCheck)?.finish()
            await self.recordDelays()
            if let supervision = self.supervision {
                // The audit's writes are not in the history, so no recorded watch may see them.
                await load.endWatches()
                await ClusterAudit.run(under: supervision, isFinal: true)
            }
        } cleanUp: { succeeded in
            if !succeeded {
                await self.recordDelays()
                await self.supervision?.recordStepsInProgress()
                recorder.record(Undecided.unfinished)
                await self.programs?.stop()
            }
            await canary?.stop(cancelling: true)
            await load.shutdown()
            // The keys can be deleted only with a quorum.
            await self.target.cleanUp(session) { if !succeeded { await self.healer?.healAll() } }
        }
    }

    /// Notices that this process is late while no request is due, as when all clients are waiting for answers.
    ///
    /// A workload's own requests show the short delays, which matter only to them.
    private func measureDelays() async {
        let recorder = self.session.recorder
        let interval: Int64 = 50_000_000
        let least = self.session.experiment.hasWorkload ? LabDelay.lengthMax : 0
        while !Task.isCancelled {
            let due = recorder.clock.now + interval
            try? await Task.sleep(for: .nanoseconds(interval))
            if recorder.clock.now - due > least { recorder.noteDelay(of: "the schedule", due: due) }
        }
    }

    private func recordDelays() async {
        guard
            let start = self.session.recorder.inspect({
                $0.events(of: RunPhase.self).first { $0.event == .load }?.time
            })
        else { return }
        self.session.record(self.session.recorder.delays, since: start)
        await self.supervision?.recordDelays(since: start)
    }

    /// An earlier backup would lack the users and objects that the workload starts with.
    private func startBackups() async throws {
        guard let supervision = self.supervision else { return }
        let cluster = supervision.roster.access.cluster
        guard cluster.backups != nil, cluster.isInstalled != true else { return }
        try await supervision.client.send(.startBackups)
    }

    /// Nil unless operations have changed the members, all of those succeeded, and no other one aborted.
    private var memberListCheck: MembershipClient? {
        let operations = self.session.liveState.snapshot.faults.filter(\.isOperation)
        let changes = operations.filter {
            $0.fault.requirements.contains(.store(.membership)) || $0.fault.has(.startsEpoch)
        }
        let isCertain =
            changes.allSatisfy { $0.outcome == .effective }
            && operations.allSatisfy { $0.outcome != .notHealed }
            && self.session.recorder.inspect { $0.events(of: Undecided.self).isEmpty }
        guard !changes.isEmpty, isCertain, let supervision = self.supervision,
            supervision.roster.access.cluster.hasBuiltInStore
        else { return nil }
        return MembershipClient(supervision)
    }

    /// Heals, waits for the cluster to come back, and reads what it ended with.
    private func close(_ canary: CanaryClient?, awaitPrograms: () async -> Void) async throws {
        let session = self.session
        session.enter(.recovery)
        let progress = Task { await session.showProgress(from: session.recorder.clock.now) }
        defer { progress.cancel() }
        if session.liveState.snapshot.commands > 0 {
            // A fault from the board may be waiting for this heal, and must not land after the last one.
            await self.healer?.healAll()
            while session.liveState.snapshot.commands > 0 {
                try await Task.sleep(for: .milliseconds(20))
            }
        }
        // The event of the last operation may still be on its way.
        if let cluster = try self.supervision?.directory.cluster() {
            try self.supervision?.roster.follow(cluster)
        }
        let isHealed = await self.healer?.healAll()
        await canary?.beginRecovery()
        let finale = RunFinale(target: self.target, session: session)
        // The members behind apiservers must recover and agree too.
        let members = self.target.backends.map { RunFinale(target: $0, session: session) }
        defer {
            Task {
                await finale.shutdown()
                await members?.shutdown()
            }
        }
        // The store is not held to a recovery that the lab prevents.
        if let healer = self.healer, isHealed == true,
            let obstacle = try await healer.awaitRecovery(of: self.target)
        {
            session.recorder.doubt(.noRecovery, "The cluster did not recover: \(obstacle).")
        }
        // The owner of a cluster may leave members down.
        let needsOnlyOne = self.supervision == nil || !self.target.servesOnEveryRoute
        if self.supervision == nil { await finale.awaitAnyMember() }
        await canary?.awaitService()
        await canary?.stop()
        await awaitPrograms()
        try await self.programs?.finish()
        let catchUp = isHealed == true ? self.supervision.map(FinalCatchUp.init) : nil
        guard session.experiment.hasWorkload else {
            session.enter(.final)
            try await catchUp?.run()
            return
        }
        if let generator = session.generator {
            if isHealed == true { _ = await self.healer?.restartFencedMembers() }
            session.enter(.final)
            return try await OwnFinale(generator, on: self.target, session: session).run(
                awaitingMembers: catchUp
            )
        }

        // Without a promise of fresh reads, the members may agree on data that the last fault has already lost.
        let expectations = session.experiment.expectations
        let hasFreshReads = expectations.linearizable || expectations.isolation == .strict
        if !session.experiment.model.hasRevisions, !hasFreshReads {
            let wait = session.liveState.beginWait(for: "the members to catch up")
            defer { session.liveState.end(wait) }
            try await Task.sleep(for: RunFinale.replicationTime)
        }

        if isHealed == true { _ = await self.healer?.restartFencedMembers() }

        session.enter(.final)
        let unread = await finale.finish(needsOnlyOne: needsOnlyOne)
        try Task.checkCancellation()
        if needsOnlyOne, !unread.isEmpty, unread.count < self.target.routes.count {
            session.note("no final read succeeded through \(unread.joined(separator: ", "))")
        }
        // It follows the last writes, so a member that has stopped replicating is behind by now.
        try await catchUp?.run()
        if session.experiment.expectations.agreement, !session.lacks.contains(.hashes) {
            let wait = session.liveState.beginWait(for: "the members' hashes")
            defer { session.liveState.end(wait) }
            await (members ?? finale).compareMembers()
        }
        try Task.checkCancellation()
    }
}
