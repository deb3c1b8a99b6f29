import Experiments
import LabEvents
import Launchers
import Faults
import Histories
import LabPlatform
import Supervision

/// Carries out a schedule through the supervisor, which heals each fault when its time is over.
///
/// Injecting and probing a fault can take longer than the time to the next one, so faults run
/// concurrently. After a violation no new one starts, and those in progress finish.
final class ScheduleRunner: Sendable {
    private let schedule: FaultSchedule
    /// The duration of the load, in nanoseconds.
    private let duration: Int64
    let client: ControlClient
    private let events: RunEvents
    private let roster: RunRoster
    private let target: any LoadTarget
    private let session: RunSession
    private let queue: FaultQueue
    private let conditions: SharedConditions
    private let healer: FaultHealer
    private let supervision: RunSupervision
    private let interimReads: InterimReads
    private let holders: HolderWaits

    /// How long an optional fault that is aimed at the leader waits for there to be one, at least, in
    /// nanoseconds.
    private static let leaderWaitMin: Int64 = 2_000_000_000
    /// The load that follows an operation which has outlasted the planned duration, in nanoseconds.
    private static let finalLoad: Int64 = 2_000_000_000
    /// How long a violation may go unnoticed, in nanoseconds.
    private static let napMax: Int64 = 100_000_000

    init(_ supervision: RunSupervision, target: any LoadTarget) {
        self.target = target
        self.supervision = supervision
        self.session = supervision.session
        self.schedule = supervision.session.script.schedule
        self.duration =
            supervision.session.experiment.isSequential
            ? .max / 2 : supervision.session.experiment.duration
        self.queue = FaultQueue(self.schedule)
        self.conditions = SharedConditions(supervision.session)
        self.client = supervision.client
        self.healer = FaultHealer(supervision)
        self.interimReads = InterimReads(supervision, target: target)
        self.holders = HolderWaits(supervision)
        self.events = supervision.events
        self.roster = supervision.roster
    }

    private var recorder: RunRecorder { self.session.recorder }
    private var liveState: LiveRunState { self.session.liveState }

    /// Does every fault of the schedule, `start` being its time zero on the run's clock.
    func run(from start: Int64) async {
        guard !self.session.experiment.isSequential else {
            return await self.runInSequence(from: start)
        }
        await withDiscardingTaskGroup { group in
            for (index, step) in self.schedule.steps.enumerated() {
                guard await self.waits(until: start + step.at) else { return }
                if let condition = step.condition {
                    group.addTask { await self.run(index, when: condition, start: start) }
                    continue
                }
                let mayBeLeftOut =
                    step.isOptional && step.fault.needsLeader && !step.fault.runsToCompletion
                if !mayBeLeftOut { self.queue.enter(index) }
                group.addTask {
                    defer { self.queue.leave(index) }
                    let isDue =
                        mayBeLeftOut
                        ? await self.awaitLeader(for: index)
                        : await self.awaitTurn(of: index, start: start)
                    guard isDue else { return }
                    await self.interimReads.read(before: step.fault)
                    guard let record = await self.inject(index) else { return }
                    let length = min(step.duration ?? .max, self.duration - step.at)
                    self.noteDelay(of: record, plannedAt: start + step.at, lasting: length)
                    if let duration = step.duration {
                        await self.awaitEnd(of: record, after: duration, start: start)
                    }
                }
            }
        }
        for step in self.queue.missedSteps { self.reportMiss(of: step) }
        guard self.session.experiment.extendsLoad else { return }
        _ = await self.waits(
            until: max(start + self.duration, self.recorder.clock.now + Self.finalLoad)
        )
        self.liveState.finishSchedule()
    }

    private func noteDelay(
        of record: FaultRecord,
        plannedAt time: Int64,
        lasting length: Int64? = nil
    ) {
        let planned = self.recorder.clock.origin + time
        guard let delay = FaultDelayEvent(of: record, plannedAt: planned, lasting: length)
        else { return }
        self.recorder.record(delay)
    }

    /// Injects a fault when its condition is met while no conflicting fault is active on its members.
    private func run(_ index: Int, when condition: FaultCondition, start: Int64) async {
        let step = self.schedule.steps[index]
        defer { self.queue.leave(index) }
        // Reads after the condition is met would miss its moment.
        await self.interimReads.read(before: step.fault)
        var heldBack: String?
        let match = await self.conditions.firstMatch(
            of: condition,
            forStep: index,
            until: start + self.duration
        ) { member in
            guard let obstacle = self.queue.tryToEnter(index, trigger: member) else { return true }
            heldBack =
                "\(member) met its condition only while the conflicting fault \"\(obstacle.fault)\" was active"
            return false
        }
        guard let (member, watcher) = match else {
            guard !self.liveState.endsEarly, !Task.isCancelled else { return }
            guard !step.isOptional else {
                return self.skip(
                    step,
                    heldBack == nil ? .unmetCondition : .conflict,
                    because: heldBack ?? "its condition was not met"
                )
            }
            self.session.doubt(
                .faultNotInjected,
                heldBack.map { "The fault \"\(step.fault)\" was not injected, because \($0)." }
                    ?? "The condition \"\(condition)\" of the fault \"\(step.fault)\" was not met."
            )
            return
        }
        self.recorder.note("\(member) met the condition \"\(condition)\"")
        let due = self.recorder.clock.now
        let ending = Task { await watcher.lastActivity(of: member) }
        let record = await self.inject(index, trigger: member)
        ending.cancel()
        guard let record else { return }
        self.noteDelay(of: record, plannedAt: due)
        // A delay begins with its first hold, for which the injection waits.
        let begun = record.fault.has(.actsOnlyAtPoint) ? Int64.max : record.effectiveStart
        if let begun, await ending.value < begun {
            let sentence =
                "The fault \"\(record.fault)\" may have taken effect only after \(member) had finished \(condition); use more data, or a crash point."
            self.recorder.record(NoteEvent(text: sentence, lateFault: record.id))
            if !step.isOptional { self.session.doubt(.faultNotVerified, sentence) }
        }
        if let duration = step.duration {
            await self.awaitEnd(of: record, after: duration, start: start)
        }
    }

    /// Keeps the planned pause between the recovery from one step and the start of the next.
    private func runInSequence(from start: Int64) async {
        defer { self.liveState.finishSchedule() }
        var overrun: Int64 = 0
        for (index, step) in self.schedule.steps.enumerated() {
            guard await self.waits(until: start + overrun + step.at) else { return }
            await self.interimReads.read(before: step.fault)
            var isTakenOver = true
            if let record = await self.inject(index) {
                self.noteDelay(of: record, plannedAt: start + overrun + step.at)
                if step.outlastsLease == true {
                    isTakenOver = await self.outlastLease(with: record)
                } else if let duration = step.duration {
                    await self.awaitEnd(of: record, after: duration, start: start)
                }
            }
            guard await self.awaitRecovery() else {
                if !self.liveState.endsEarly, !Task.isCancelled {
                    self.session.doubt(
                        .noRecovery,
                        "The lab saw no recovery from \"\(step.fault)\"."
                    )
                    self.leaveOutSteps(after: index)
                }
                return
            }
            guard isTakenOver, await self.holders.awaitTakeovers() else {
                // The verdict's own check says what is missing.
                if !self.liveState.endsEarly, !Task.isCancelled { self.leaveOutSteps(after: index) }
                return
            }
            if step.fault.runsToCompletion || step.duration != nil {
                await ClusterAudit.run(under: self.supervision, isFinal: false)
            }
            overrun = self.recorder.clock.now - start - (step.end ?? step.at)
            self.liveState.note(overrun: overrun)
        }
        _ = await self.waits(until: start + overrun + self.session.experiment.duration)
    }

    private func leaveOutSteps(after index: Int) {
        for later in self.schedule.steps.dropFirst(index + 1) {
            self.recorder.record(
                UnsupportedEvent(
                    step: "\(later.fault)",
                    reason: "the lab saw no recovery from an earlier step"
                )
            )
        }
    }

    /// Heals a fault when the holder's lease has expired; false if no instance has taken over by then.
    private func outlastLease(with record: FaultRecord) async -> Bool {
        let isTakenOver = await self.holders.outlastLease(
            since: record.start - self.recorder.clock.origin
        )
        guard !Task.isCancelled else { return isTakenOver }
        // The final heal reports a fault that cannot be undone.
        if case .faults(let healed)? = try? await self.client.send(.heal(id: record.id)) {
            for record in healed { await self.events.take(record) }
        }
        return isTakenOver
    }

    /// Waits until every voter and apiserver serves linearizable reads, unless a fault without a duration is in force.
    private func awaitRecovery() async -> Bool {
        guard
            (try? await self.client.status())?.activeFaults.allSatisfy({ $0.effectiveEnd != nil })
                != false
        else { return true }
        guard await self.healer.restartFencedMembers() else { return false }
        do {
            return try await self.healer.awaitRecovery(of: self.target) == nil
        } catch {
            return false
        }
    }

    /// Waits for a moment of the run's clock; false when the faults end before.
    private func waits(until due: Int64) async -> Bool {
        let clock = self.recorder.clock
        while !self.liveState.endsEarly {
            let now = clock.now
            if now >= due { return !Task.isCancelled }
            let next = min(due, now + Self.napMax)
            guard (try? await clock.sleep(until: next)) != nil else { return false }
        }
        return false
    }

    /// Waits until a condition holds; false when the deadline or the end of the faults comes first.
    private func waits(until deadline: Int64, for condition: () async -> Bool) async -> Bool {
        var holds = false
        await pollUntil(
            within: .nanoseconds(deadline - self.recorder.clock.now),
            every: .milliseconds(10)
        ) {
            guard !self.liveState.endsEarly, !Task.isCancelled else { return true }
            holds = await condition()
            return holds
        }
        return holds
    }

    /// Waits for the faults that are to end before this one; false when the load ends first.
    private func awaitTurn(of index: Int, start: Int64) async -> Bool {
        let extendsLoad =
            self.session.experiment.extendsLoad && self.schedule.steps[index].fault.runsToCompletion
        let end = extendsLoad ? Int64.max / 2 : start + self.duration
        if await self.waits(until: end, for: { self.queue.isClear(index) }) { return true }
        guard !self.liveState.endsEarly, !Task.isCancelled else { return false }
        self.queue.noteMiss(of: index)
        return false
    }

    private func reportMiss(of step: ScheduledFault) {
        guard !step.isOptional else {
            return self.skip(step, .loadEnded, because: "the load ended first")
        }
        // This is no harness delay: a member that hangs at its start also makes a fault overrun.
        self.session.doubt(
            .faultNotInjected,
            "The load ended before the fault \"\(step.fault)\" at \(SpanText.print(step.at)),"
                + " because earlier faults overran; raise the duration, or set sequential: true"
                + " if the steps have no overlaps or conditions."
        )
    }

    /// Waits until an optional fault has a leader to hit; false when it is left out.
    ///
    /// It holds up no other fault meanwhile.
    private func awaitLeader(for index: Int) async -> Bool {
        let step = self.schedule.steps[index]
        let limit = max(Self.leaderWaitMin, step.duration ?? 0)
        let begin = self.recorder.clock.now
        var isLed = false
        let isDue = await self.waits(until: begin + limit) {
            isLed = !self.liveState.snapshot.leader.isEmpty
            return isLed && self.queue.tryToEnter(index) == nil
        }
        // If the live state still shows a leader that is gone, the supervisor skips the fault.
        if isDue { return true }
        guard !self.liveState.endsEarly, !Task.isCancelled else { return false }
        let reason = isLed ? "other faults were active" : "there was no leader"
        let waited = min(limit, (self.recorder.clock.now - begin) / 1_000_000 * 1_000_000)
        self.skip(
            step,
            isLed ? .conflict : .noLeader,
            because: "\(reason) for \(SpanText.print(waited))"
        )
        return false
    }

    private func skip(_ step: ScheduledFault, _ reason: SkipReason, because detail: String) {
        var note = NoteEvent(text: "\(step): skipped because \(detail)", skipped: "\(step)")
        note.skipReason = reason
        self.recorder.record(note)
    }

    /// Waits until the supervisor has undone a fault, at most to the end of the load.
    private func awaitEnd(of record: FaultRecord, after duration: Int64, start: Int64) async {
        let end = start + self.duration
        let begun = record.start - self.recorder.clock.origin
        if record.fault.has(.fillsQuota), let full = record.effectiveStart,
            full - self.recorder.clock.origin > end - duration
        {
            self.session.doubt(
                .faultNotVerified,
                "The load ends before \"\(record.fault)\" does, because filling the database took time; set sequential: true."
            )
        }
        guard await self.waits(until: begun + min(duration, end - begun)) else { return }
        _ = await self.waits(until: end) {
            let active = (try? await self.client.status())?.activeFaults ?? []
            return !active.contains { $0.id == record.id && $0.effectiveEnd == nil }
        }
    }

    private func recordUntestedFiles(of members: [String]) async throws {
        guard case .files(let all) = try await self.client.send(.mappedFiles) else { return }
        let files = all.filter { file in members.contains { file.hasPrefix("\($0)/") } }
        if !files.isEmpty { self.recorder.record(MappedFilesEvent(files: files)) }
    }

    /// The instance that `@holder` stands for.
    private func holder() async throws -> String? {
        self.session.experiment.election == nil
            ? await self.events.services.awaitHolder() : try await self.holders.electedInstance()
    }

    /// Does a fault; nil when it could not be done.
    private func inject(_ index: Int, trigger: String? = nil) async -> FaultRecord? {
        let step = self.schedule.steps[index]
        self.queue.noteStart(of: index)
        // These discard a member's data, which would hide a divergence.
        if step.fault.has(.discardsData), self.target.canRequestHashes,
            !self.session.lacks.contains(.hashes),
            await HashComparison.findsDifference(in: self.roster, session: self.session)
        {
            return nil
        }
        let earlier = self.liveState.snapshot.faults.map(\.id).max() ?? 0
        var fault = trigger.map(step.fault.triggered(by:)) ?? step.fault
        let mayBeSkipped = step.mayBeSkipped(isAudited: self.session.experiment.isAudited)
        var since: Int64?
        do {
            if case .compact(let revision) = fault.operation {
                since = self.recorder.clock.origin + self.recorder.clock.now
                let compaction = RecordedCompaction(
                    roster: self.roster,
                    recorder: self.recorder,
                    step: index
                )
                fault = fault.with(.compact(revision: try await compaction.perform(upTo: revision)))
            }
            let request = ControlRequest.inject(
                fault: fault,
                forMilliseconds: step.outlastsLease == true
                    ? nil : step.duration.map { Int($0 / 1_000_000) },
                seed: step.seed ?? 0,
                since: since,
                holder: fault.targets.contains(.holder) ? try await self.holder() : nil,
                origin: step.origin,
                isOptional: mayBeSkipped
            )
            self.liveState.note(injection: fault, ofStep: index)
            defer { self.liveState.note(injection: nil, ofStep: index) }
            let response = try await self.client.send(request)
            if case .skipped(let reason) = response {
                self.skip(step, .inapplicable, because: "it could not apply (\(reason))")
            }
            guard case .fault(let record) = response else { return nil }
            self.queue.note(record, of: index)
            await self.events.take(record)
            if step.isDuringFaults == true,
                !record.beganUnderFault(among: self.liveState.snapshot.faults)
            {
                self.session.note("\"\(step.fault)\" began while no fault was active")
            }
            if step.fault.has(.cutsPower) {
                try await self.recordUntestedFiles(of: record.resolved)
            }
            if let failed = record.probes.first(where: { !$0.passed }) {
                let reason = "\(failed.name) \(failed.detail)"
                if record.wasLeftOut {
                    self.noteExcusedFailure(of: step, reason)
                } else {
                    self.audit(failureOf: step.fault, reason, record: record)
                }
            }
            return record
        } catch {
            guard !Task.isCancelled else { return nil }
            // Its event may still be on its way.
            let records = (try? await self.client.faults()) ?? []
            let record = records.first {
                $0.id > earlier && $0.fault == fault && $0.outcome != .effective
            }
            if let record { await self.events.take(record) }
            if record?.wasLeftOut == true {
                self.noteExcusedFailure(of: step, "\(error)")
                return nil
            }
            // A compaction that fails leaves no record.
            if mayBeSkipped, record == nil, let since,
                FaultRecord(id: 0, fault: fault, requestedStart: since).wasDisturbed(
                    by: records,
                    recovery: 0
                )
            {
                self.skip(step, .failedUnderFault, because: "it failed during a fault (\(error))")
                return nil
            }
            if let record, record.isOperation, let complaint = record.complaint,
                complaint.contains("\(error)")
            {
                // The verdict has this reason from the record already.
                self.session.printer.say(complaint)
            } else {
                self.doubt(step, error)
            }
            if record == nil, !self.session.script.assessed.isEmpty {
                let reason = "the lab could not start it (\(error))"
                self.recorder.record(UnsupportedEvent(step: "\(step.fault)", reason: reason))
            }
            // A healthy cluster may elect another member than the target of a hand-over.
            let mayFail = step.fault.has(.movesLeader)
            self.audit(failureOf: step.fault, "\(error)", record: mayFail ? nil : record)
            return nil
        }
    }

    private func noteExcusedFailure(of step: ScheduledFault, _ reason: String) {
        guard step.fault.runsToCompletion else { return }
        self.session.note("\"\(step.fault)\" failed during or soon after a fault: \(reason)")
    }

    /// Ends the load of an audited run after a failed operation, since the later steps rely on its result.
    ///
    /// An operation that has a record had passed the lab's checks. It should have worked, unless another fault overlapped it.
    private func audit(failureOf fault: Fault, _ reason: String, record: FaultRecord?) {
        guard self.session.experiment.isAudited, fault.runsToCompletion, !Task.isCancelled else {
            return
        }
        if let record,
            self.liveState.snapshot.faults.allSatisfy({
                $0.id == record.id || $0.end ?? .max <= record.requestedStart
            })
        {
            self.recorder.record(
                AnomalyEvent.failure(
                    of: "\(fault.kind)",
                    cause: reason,
                    "\"\(fault)\" failed: \(reason)."
                )
            )
        }
        self.liveState.stopLoad()
    }

    private func doubt(_ step: ScheduledFault, _ error: any Error) {
        self.session.doubt(
            .faultNotInjected,
            "The fault \"\(step.fault)\" at \(SpanText.print(step.at)) could not be injected: \(error)."
        )
    }
}
