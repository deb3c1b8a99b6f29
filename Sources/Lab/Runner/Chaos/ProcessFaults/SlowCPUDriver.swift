import Launchers
import Faults
import LabPlatform

/// Stops and resumes processes in a cycle, including those that start while the fault lasts.
actor SlowCPUDriver: FaultDriver {
    private struct Tally {
        var stopped = Duration.zero
        var elapsed = Duration.zero
        /// The cycles in a row at whose end the process was not stopped.
        var misses = 0
    }

    private let percent: Int
    private let injector: FaultInjector
    private let processes: ProcessFaultDriver
    private var cycles: [Task<Void, Never>] = []
    private var tallies: [String: Tally] = [:]

    init?(_ fault: Fault, injector: FaultInjector) {
        guard let percent = fault.slowCPU?.percent else { return nil }
        self.percent = percent
        self.injector = injector
        self.processes = ProcessFaultDriver(.freeze, injector: injector)
    }

    func check(_ fault: Fault, _ action: FaultAction) async throws {
        try await self.processes.check(fault, action)
        let other = await self.injector.active.first {
            $0.record.fault.slowCPU != nil
                && $0.action.members.contains(where: action.members.contains)
        }
        guard let other else { return }
        throw FaultNotReady(
            "\(fault): \(other.title) already slows that process; end it with tern heal \(other.id)"
        )
    }

    func apply(_ fault: ActiveFault) {
        self.cycles = fault.action.members.map { name in
            Task { while !Task.isCancelled { await self.cycle(name) } }
        }
    }

    private func cycle(_ name: String) async {
        let start = ContinuousClock.now
        let wasStopped = await self.injector.units.launcher(of: name)?.suspend(
            name,
            for: .milliseconds(100 - self.percent)
        )
        let resumed = ContinuousClock.now
        try? await Task.sleep(for: .milliseconds(self.percent))
        guard let wasStopped else { return }
        var tally = self.tallies[name] ?? Tally()
        tally.elapsed += .now - start
        if wasStopped { tally.stopped += resumed - start }
        tally.misses = wasStopped ? 0 : tally.misses + 1
        self.tallies[name] = tally
    }

    func probe(_ fault: ActiveFault, _ phase: ProbeResult.Phase) async -> [ProbeResult] {
        guard phase == .during else { return await self.processes.probe(fault, phase) }
        await pollUntil(within: max(fault.patience, .milliseconds(200))) {
            fault.action.members.allSatisfy { self.tallies[$0]?.stopped ?? .zero > .zero }
        }
        return await fault.action.members.probeEach { [await self.result(for: $0, fault)] }
    }

    private func result(for name: String, _ fault: ActiveFault) async -> ProbeResult {
        let phase = ProbeResult.Phase.during
        guard let tally = self.tallies[name], tally.stopped > .zero else {
            if let other = await self.injector.hindrance(of: name, besides: fault.id) {
                return ProbeResult(
                    phase: phase,
                    name: "cpu \(name)",
                    preventedBy: "\(other.title) interferes"
                )
            }
            return ProbeResult(
                phase: phase,
                name: "cpu \(name)",
                passed: false,
                detail: "the process was never stopped"
            )
        }
        let share = Int((100 * (1 - tally.stopped / tally.elapsed)).rounded())
        return ProbeResult(
            phase: phase,
            name: "cpu \(name)",
            passed: true,
            detail: "could run for \(share)% of the first \(tally.elapsed.milliseconds) ms"
        )
    }

    func review(_ fault: ActiveFault) async -> [ProbeResult] {
        await fault.action.members.probeEach { [await self.result(for: $0, fault)] }.filter(
            \.passed
        )
    }

    func recheck(_ fault: ActiveFault) -> [String] {
        fault.action.members.filter { self.tallies[$0]?.misses ?? 0 >= 10 }.map {
            "\($0) is resumed outside the lab"
        }
    }

    func awaitEnd(of fault: ActiveFault) -> Bool { false }

    func undo(_ fault: ActiveFault) async {
        for cycle in self.cycles { cycle.cancel() }
        for cycle in self.cycles { await cycle.value }
    }
}
