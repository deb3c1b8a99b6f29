import Launchers
import Faults
import Platform
import Tracing

/// Shifts the clocks of members' processes, including those that start while the fault lasts.
actor ClockFaultDriver: FaultDriver {
    private let clock: ClockFault
    private let injector: FaultInjector
    private let strobe = ClockStrobe()
    private var patcher: Task<Void, any Error>?
    private var isHealed = false
    private var failures: [String: any Error] = [:]

    init?(_ fault: Fault, injector: FaultInjector) {
        guard let clock = fault.clock else { return nil }
        self.clock = clock
        self.injector = injector
    }

    func check(_ fault: Fault, _ action: FaultAction) async throws {
        try await self.injector.requireFreeClocks(of: action.members, for: fault)
    }

    /// A failure goes to the probe: a jump cannot be taken back, so the fault must stay on record.
    func apply(_ fault: ActiveFault) async {
        let (jump, rate) = (self.clock.jump, self.clock.rate)
        for member in fault.action.members {
            do {
                try await self.set(
                    member,
                    wallOffset: jump,
                    monotonicStep: self.clock.monotonicJump,
                    rate: rate
                )
            } catch { self.failures[member] = error }
        }
        // Each jump of a strobe reaches new processes.
        guard self.clock.strobe == nil else { return }
        self.patcher = Task { try await self.patchNewProcesses(of: fault.action.members) }
    }

    /// The monotonic clock of a new process does not jump, because it has no earlier value.
    private func patchNewProcesses(of members: [String]) async throws {
        let (start, rate) = (MonotonicClock.now(), self.clock.rate)
        while !self.isHealed {
            for member in members {
                guard let reading = await self.reading(of: member), reading.error == nil else {
                    continue
                }
                let drift = Int64(Double(MonotonicClock.now() - start) * (rate - 1))
                try await self.set(member, wallOffset: self.clock.jump + drift, rate: rate)
            }
            try await Task.sleep(for: .milliseconds(50))
        }
    }

    func recheck(_ fault: ActiveFault) async -> [String] {
        guard self.clock.strobe == nil else { return [] }
        // A new process has the true time until it is patched.
        return await fault.members(throughout: self.injector.limits.starting) {
            await self.hasTrueTime($0)
        }.map { "\($0) shows the true time" }
    }

    private func hasTrueTime(_ member: String) async -> Bool {
        await self.reading(of: member).map { $0.error == nil } ?? false
    }

    func awaitEnd(of fault: ActiveFault) -> Bool { false }

    func undo(_ fault: ActiveFault) async throws {
        self.isHealed = true
        await self.strobe.stop()
        let patching = await self.patcher?.result
        for member in fault.action.members where await self.reading(of: member)?.error != nil {
            try await self.set(member, wallOffset: 0, rate: 1)
        }
        try patching?.get()
    }

    private func set(
        _ member: String,
        wallOffset: Int64,
        monotonicStep: Int64 = 0,
        rate: Double
    ) async throws {
        try await self.injector.units.launcher(of: member)?.whileStopped(member) {
            try ProcessClock(of: $0).set(
                wallOffset: wallOffset,
                monotonicStep: monotonicStep,
                rate: rate
            )
        }
    }

    private struct Reading {
        var process: TracedProcess
        var clock: ProcessClock
        var error: (offset: Int64, rate: Double)?
    }

    /// Nil if the member has no process.
    private func reading(of member: String) async -> Reading? {
        guard
            let process = await self.injector.units.launcher(of: member)?.tracedProcess(of: member),
            let clock = try? ProcessClock(of: process)
        else { return nil }
        return try? Reading(process: process, clock: clock, error: clock.wallError())
    }

    /// The distance of a member's process from the true time; nil if it has no process.
    private func offset(of member: String) async -> (pid: Int32, offset: Int64)? {
        await self.reading(of: member).map { ($0.process.pid, $0.error?.offset ?? 0) }
    }

    /// A strobe begins once its first jump is proved.
    func probe(_ fault: ActiveFault, _ phase: ProbeResult.Phase) async -> [ProbeResult] {
        let members = fault.action.members
        let results = await members.probeEach { [await self.probe($0, phase)] }
        guard phase == .during else { return await results + self.strobe.results }
        await self.strobe.start(self.clock) { offset in
            var offsets: [Int64] = []
            for member in members {
                let before = await self.offset(of: member)
                try await self.set(member, wallOffset: offset, rate: 1)
                guard let before, let after = await self.offset(of: member),
                    let shown = ClockStrobe.evidence(before: before, after: after, wanted: offset)
                else { continue }
                offsets.append(shown)
            }
            return offsets
        }
        return results
    }

    /// Reads the patch back, and during the fault waits for the process to execute it.
    private func probe(_ member: String, _ phase: ProbeResult.Phase) async -> ProbeResult {
        let name = "clock \(member)"
        func result(_ passed: Bool, _ detail: String) -> ProbeResult {
            ProbeResult(phase: phase, name: name, passed: passed, detail: detail)
        }
        if phase == .during, let failure = self.failures[member] {
            return result(false, "\(failure)")
        }
        guard let reading = await self.reading(of: member) else {
            return ProbeResult(phase: phase, name: name, preventedBy: "\(member) has no process")
        }
        guard let (offset, rate) = reading.error else {
            return result(phase != .during, "shows the true time")
        }
        let distance = SpanText.print(abs(offset) / 1_000_000 * 1_000_000)
        let speed =
            rate == 1 ? "" : " and runs at \((rate * 1e6).rounded() / 1e6) times the true speed"
        let seen = "is \(distance) \(offset < 0 ? "behind" : "ahead")\(speed)"
        guard phase == .during else { return result(false, seen) }
        let breakpoint = Breakpoint(in: reading.process, at: reading.clock.codeAddress)
        let outcome = await breakpoint.outcome(within: self.injector.limits.working)
        await breakpoint.release()
        return switch outcome {
        case .holding: result(true, seen)
        case .armed where ProcessTable.isFrozen(reading.process.pid), .missed:
            ProbeResult(phase: phase, name: name, preventedBy: "the process is stopped", seen: seen)
        case .arming, .armed: result(false, "the process does not read the time through the vDSO")
        case .failed(let error):
            ProbeResult(phase: phase, name: name, preventedBy: "\(error)", seen: seen)
        }
    }
}

extension FaultInjector {
    /// Throws unless these members run, and have no clock fault.
    func requireFreeClocks(of members: [String], for fault: Fault) async throws {
        try await self.requireProcesses(of: members, for: fault)
        let other = self.active.first {
            $0.record.fault.clock != nil && $0.action.members.contains(where: members.contains)
        }
        guard let other else { return }
        throw FaultNotReady(
            "\(fault): \(other.title) already changes that clock; end it with tern heal \(other.id)"
        )
    }
}
