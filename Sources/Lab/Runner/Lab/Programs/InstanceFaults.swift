import Basics
import Chaos
import Clusters
import Faults
import Histories
import Platform

/// Injects, probes and heals the faults on the instances of the user's program.
actor InstanceFaults {
    /// How long a fault waits for a holder or a leader.
    private static let patience = Duration.seconds(5)

    nonisolated let run: ProgramRun
    private let events: RunEvents
    private let sabotaged: Set<FaultKind>
    private let supervisor: ControlClient
    /// The instances under a process fault.
    private var busy: Set<String> = []
    private var hasMissedHolder = false

    init(_ run: ProgramRun, events: RunEvents, supervisor: ControlClient) throws {
        self.run = run
        self.events = events
        self.supervisor = supervisor
        self.sabotaged = try FaultInjector.sabotage(parsing: Environment.get("TERN_SABOTAGE"))
    }

    /// Injects a fault, and heals it when `last` returns.
    ///
    /// That gets the fault's start on the monotonic clock.
    func perform(_ step: ScheduledFault, last: @Sendable (Int64) async -> Void) async throws {
        let fault = step.fault
        guard let sides = self.run.program.sides(of: fault) else {
            preconditionFailure("\(fault) was not refused")
        }
        let instances = try await self.instances(sides.instances)
        let members = try await self.members(sides.members, seed: step.seed ?? 0)
        let held = fault.process == nil ? [] : instances.map(\.name)
        if let name = held.first(where: self.busy.contains) {
            throw ControlError("another fault is active on \(name)")
        }
        self.busy.formUnion(held)
        defer { self.busy.subtract(held) }
        guard case .faultID(let id) = try await self.supervisor.send(.faultID) else {
            throw ControlError("the supervisor gave the fault no number")
        }
        let links = instances.flatMap { instance in
            members.flatMap { ["\(instance.name)>\($0)", "\($0)>\(instance.name)"] }
        }
        var record = FaultRecord(
            id: id,
            fault: fault,
            resolved: held + links,
            requestedStart: MonotonicClock.now()
        )
        await self.probe(&record, .before, instances, members)
        // The heal would start an instance that has finished.
        guard record.outcome == .effective else {
            record.requestedEnd = MonotonicClock.now()
            return await self.events.take(record)
        }
        for instance in instances where !self.sabotaged.contains(fault.kind) {
            await self.apply(record, to: instance, members)
        }
        record.effectiveStart = MonotonicClock.now()
        await self.probe(&record, .during, instances, members)
        await self.events.take(record)
        if !fault.isInstant { await last(record.start) }
        guard !Task.isCancelled else { return }
        record.requestedEnd = MonotonicClock.now()
        if !fault.isInstant { record.noteEarlyEnd(await self.recheck(fault, instances, members)) }
        for instance in instances {
            switch fault.process?.effect {
            case nil: await instance.links?.heal(fault: record.id)
            case .freeze: await instance.setFrozen(false)
            case .signal, .stop, .restart: try await instance.start()
            }
        }
        record.effectiveEnd = MonotonicClock.now()
        await self.probe(&record, .after, instances, members)
        await self.events.take(record)
    }

    private func apply(_ record: FaultRecord, to instance: Instance, _ members: [String]) async {
        switch record.fault.process?.effect {
        case nil:
            await instance.links?.block(
                members,
                with: record.fault.link?.effect ?? .hold,
                fault: record.id
            )
        case .freeze: await instance.setFrozen(true)
        case .signal(let number): await instance.end(with: number)
        case .stop, .restart: await instance.end(with: Signals.terminate)
        }
    }

    /// The evidence that a fault has ended before its heal.
    private func recheck(
        _ fault: Fault,
        _ instances: [Instance],
        _ members: [String]
    ) async -> [String] {
        var evidence: [String?] = []
        for instance in instances {
            if fault.process == nil {
                for member in members {
                    evidence.append(await instance.links?.bypass(to: member, by: instance))
                }
            } else if await instance.condition == .running {
                evidence.append("\(instance.name) is running")
            }
        }
        return evidence.compactMap(\.self)
    }

    private func probe(
        _ record: inout FaultRecord,
        _ phase: ProbeResult.Phase,
        _ instances: [Instance],
        _ members: [String]
    ) async {
        for instance in instances {
            guard let effect = record.fault.process?.effect else {
                for member in members {
                    if let result = await instance.links?.probe(member, phase, of: instance) {
                        record.probes.append(result)
                    }
                }
                continue
            }
            let wanted: UnitInvocation.Condition =
                phase != .during ? .running : effect == .freeze ? .frozen : .ended
            if phase == .during { await instance.wait(until: wanted) }
            let found = await instance.condition
            // A program may finish as soon as it runs again.
            let passed = found == wanted || phase == .after && found == .ended
            let detail = "\(instance.name) \(found == .ended ? "has exited" : "is \(found)")"
            record.probes.append(
                ProbeResult(
                    phase: phase,
                    name: "process \(instance.name)",
                    passed: passed,
                    detail: detail
                )
            )
        }
        record.outcome = FaultRecord.outcome(of: record.probes)
    }

    private func instances(_ targets: [Target]) async throws -> [Instance] {
        var names = targets.map(\.description)
        if targets.contains(.holder) {
            let journal = self.run.journal
            let holder =
                self.hasMissedHolder ? journal.holder : try await self.awaitName { journal.holder }
            names.append(holder ?? self.run.instances[0].name)
            self.hasMissedHolder = holder == nil
            if holder == nil {
                let sentence =
                    "no instance holds a claim, so @holder means \(self.run.instances[0].name)"
                journal.session.recorder.note(sentence)
                journal.session.printer.say("note: \(sentence)")
            }
        }
        return self.run.instances.filter { targets.contains(.apps) || names.contains($0.name) }
    }

    private func members(_ targets: [Target], seed: UInt64) async throws -> [String] {
        let board = self.run.journal.session.board
        let leader = targets.needLeader ? try await self.awaitName { board.snapshot.leader } : nil
        var resolver = TargetResolver(
            members: self.run.instances[0].links?.names ?? [],
            leader: leader,
            random: SeededRandom(seed: seed)
        )
        return try resolver.members(of: targets)
    }

    private func awaitName(_ current: () -> String?) async throws -> String? {
        let deadline = ContinuousClock.now + Self.patience
        while ContinuousClock.now < deadline {
            if let name = current(), !name.isEmpty { return name }
            try await Task.sleep(for: .milliseconds(20))
        }
        return nil
    }
}
