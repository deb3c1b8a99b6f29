import Basics
package import Faults
import LabPlatform
import Tracing

/// Holds a thread at a point for a while, and then waits for the next one.
package actor ThreadDelayDriver: FaultDriver {
    private let delay: ThreadDelay
    private let injector: FaultInjector
    private let process: ProcessFaultDriver
    private let provoke: @Sendable (String, CrashPointGroup) async -> Void
    private var candidates: [CrashPointFinder.Found] = []
    private var point: CrashPoint
    private var blocksRuntime = false
    private var holding: Task<Void, Never>?
    private var holds = 0
    private var failure: String?

    /// `provoke` is as for `CrashPointDriver`.
    package init?(
        _ fault: Fault,
        injector: FaultInjector,
        provoke: @escaping @Sendable (String, CrashPointGroup) async -> Void
    ) {
        guard let delay = fault.threadDelay else { return nil }
        self.delay = delay
        self.point = delay.point
        self.injector = injector
        self.process = ProcessFaultDriver(.freeze, injector: injector)
        self.provoke = provoke
    }

    package func check(_ fault: Fault, _ action: FaultAction) async throws {
        try await self.process.check(fault, action)
        let member = action.members[0]
        self.candidates = try await CrashPointFinder.find(
            self.delay.point,
            of: fault,
            in: member,
            units: self.injector.units
        )
        // Any commit would reach the file call of a compaction.
        if self.delay.point.group == .compaction,
            self.candidates.contains(where: { $0.point.fileCall == nil })
        {
            self.candidates.removeAll { $0.point.fileCall != nil }
        }
        if let other = await self.injector.active.first(where: {
            $0.record.fault.crashPoint != nil && $0.targets(member)
        }) {
            throw FaultNotReady("\(fault): \(other.title) already holds threads of \(member)")
        }
    }

    package func apply(_ fault: ActiveFault) async {
        if self.delay.point.isAnyFunction {
            self.candidates = [await self.candidates.firstReached(seed: fault.seed)]
        }
        var random = SeededRandom(seed: ~fault.seed)
        var index = random.below(self.candidates.count)
        self.holding = Task {
            while !Task.isCancelled {
                let found = self.candidates[index % self.candidates.count]
                (self.point, self.blocksRuntime) = (found.point, found.blocksRuntime)
                guard await self.hold(in: found.arm()) else { return }
                if self.holds == 0 { index += 1 }
            }
        }
    }

    /// False if the process cannot reach the point any more.
    ///
    /// Until the first hold, each point of a group gets only a short wait.
    private func hold(in trap: any ThreadTrap) async -> Bool {
        var polls = self.holds == 0 && self.candidates.count > 1 ? 200 : .max
        while [.arming, .armed].contains(trap.state), polls > 0,
            (try? await Task.sleep(for: .milliseconds(2))) != nil
        {
            if trap.state == .armed { polls -= 1 }
        }
        let state = trap.state
        if case .failed(let error) = state { self.failure = "\(error)" }
        if state == .holding {
            self.holds += 1
            try? await Task.sleep(for: .nanoseconds(self.delay.latency))
        }
        // The release waits for the tracer, also after a heal.
        await Task { await trap.release() }.value
        return [.holding, .armed].contains(state)
    }

    package func probe(_ fault: ActiveFault, _ phase: ProbeResult.Phase) async -> [ProbeResult] {
        let member = fault.action.members[0]
        var result = ProbeResult(
            phase: phase,
            name: "point \(member)",
            passed: true,
            detail: "threads held at \(self.point): \(self.holds)"
        )
        guard phase == .during else {
            return await self.process.probe(fault, phase) + (phase == .after ? [result] : [])
        }
        let provoking = Task {
            while (try? await Task.sleep(for: .milliseconds(100))) != nil {
                await self.provoke(member, self.delay.point.group ?? .backend)
            }
        }
        let wait = self.delay.point.waitMax(isOptional: fault.record.isOptional == true)
        await pollUntil(within: min(fault.duration ?? .seconds(30), .nanoseconds(wait))) {
            self.holds > 0 || self.failure != nil
        }
        provoking.cancel()
        result.detail = "a thread was held at \(self.point)"
        if self.blocksRuntime { result.mark = .notPreemptible }
        guard self.holds == 0 else { return [result] }
        // A later hold would contradict the record.
        self.holding?.cancel()
        result.passed = self.delay.point.group != nil && self.failure == nil
        result.mark = self.failure == nil ? .missedPoint : nil
        result.detail = self.failure ?? "\(self.delay.point) was not reached"
        return [result]
    }

    package func recheck(_ fault: ActiveFault) -> [String] { self.failure.map { [$0] } ?? [] }

    package func awaitEnd(of fault: ActiveFault) -> Bool { false }

    package func undo(_ fault: ActiveFault) async {
        self.holding?.cancel()
        await self.holding?.value
    }
}
