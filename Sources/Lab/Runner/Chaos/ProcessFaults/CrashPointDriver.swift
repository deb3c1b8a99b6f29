import Launchers
import Basics
package import Faults
import LabPlatform
import Platform
import Tracing

/// Kills or pauses a member when one of its threads reaches a crash point.
package actor CrashPointDriver: FaultDriver {
    /// How long the other threads run before a kill: several of etcd's backend commits.
    private static let holdTime = Duration.milliseconds(300)

    private let point: CrashPoint
    private let effect: ProcessEffect
    private let injector: FaultInjector
    private let process: ProcessFaultDriver
    private let provoke: @Sendable (String, CrashPointGroup) async -> Void
    private var candidates: [CrashPointFinder.Found] = []
    private var result = (passed: false, detail: "no thread was held")
    private var hasStruck = false
    private var hasHeld = false
    /// In nanoseconds; known from `apply` on.
    private var waitMax: Int64 = 0

    /// `provoke` sends a member a request that changes no key and may lead to the points of a group.
    package init?(
        _ fault: Fault,
        injector: FaultInjector,
        provoke: @escaping @Sendable (String, CrashPointGroup) async -> Void
    ) {
        guard let process = fault.process, let point = process.point else { return nil }
        self.point = point
        self.effect = process.effect
        self.injector = injector
        self.process = ProcessFaultDriver(process.effect, injector: injector)
        self.provoke = provoke
    }

    package func check(_ fault: Fault, _ action: FaultAction) async throws {
        try await self.process.check(fault, action)
        let member = action.members[0]
        self.candidates = try await CrashPointFinder.find(
            self.point,
            of: fault,
            in: member,
            units: self.injector.units
        )
        let other = await self.injector.active.first {
            ($0.record.fault.crashPoint != nil && !$0.isProbed
                || $0.record.fault.has(.actsOnlyAtPoint)) && $0.targets(member)
        }
        if let other {
            throw FaultNotReady("\(fault): \(other.title) is waiting for its crash point")
        }
    }

    /// A group's point may be out of reach under other faults, and then the fault is injected without it.
    package func apply(_ fault: ActiveFault) async throws {
        self.waitMax = self.point.waitMax(isOptional: fault.record.isOptional == true)
        var random = SeededRandom(seed: ~fault.seed)
        let found =
            self.point.isAnyFunction
            ? await self.candidates.firstReached(seed: fault.seed)
            : self.candidates[random.below(self.candidates.count)]
        let point = found.point
        let needsCompaction = self.point.group == .compaction && point.fileCall != nil
        if needsCompaction, await !self.awaitCompaction(after: fault.id) {
            self.noteMiss("no compact began within \(SpanText.print(self.waitMax))")
            return try await self.strike(fault, isHeld: false)
        }
        let trap = found.arm()
        do {
            let isHeld = try await self.awaitHit(of: trap, at: point, in: fault.action.members[0])
            try await self.strike(fault, isHeld: isHeld)
        } catch {
            await trap.release()
            throw error
        }
        guard self.effect == .freeze, point.fileCall != nil,
            let paused = await self.process.processes[fault.action.members[0]]
        else { return await trap.release() }
        // A released system call would complete before its thread stops.
        Task {
            while await self.injector.units.condition(of: paused) == .frozen {
                try? await Task.sleep(for: .milliseconds(10))
            }
            await trap.release()
        }
    }

    package func effectiveStart() async -> Int64? { await self.process.effectiveStart() }

    private func strike(_ fault: ActiveFault, isHeld: Bool) async throws {
        // Elections during the wait are not this fault's.
        await self.injector.update(fault.id) { $0.record.requestedStart = MonotonicClock.now() }
        if isHeld, self.effect != .freeze { try await Task.sleep(for: Self.holdTime) }
        if isHeld || self.point.group != nil {
            self.hasStruck = true
            try await self.process.apply(fault)
        }
    }

    /// A compaction has no file of its own, so its calls are known only by their time.
    private func awaitCompaction(after id: Int) async -> Bool {
        await pollUntil(within: .nanoseconds(self.waitMax), every: .milliseconds(2)) {
            await self.injector.records.contains { $0.id > id && $0.fault.kind == .compact }
        }
    }

    private func awaitHit(
        of trap: any ThreadTrap,
        at point: CrashPoint,
        in member: String
    ) async throws -> Bool {
        let provoking = Task {
            while true {
                try await Task.sleep(for: .milliseconds(100))
                await self.provoke(member, self.point.group ?? .backend)
            }
        }
        let outcome = await trap.outcome(within: .nanoseconds(self.waitMax))
        provoking.cancel()
        if case .failed(let error) = outcome { throw error }
        guard outcome != .holding else {
            self.hasHeld = true
            self.result = (true, "a thread was held at \(point)")
            return true
        }
        let time =
            outcome == .missed
            ? "before the process stopped" : "within \(SpanText.print(self.waitMax))"
        self.noteMiss("\(point) was not reached \(time)")
        return false
    }

    private func noteMiss(_ miss: String) {
        self.result =
            self.point.group == nil
            ? (false, miss)
            : (true, "\(miss), so the fault was injected without it")
    }

    package func probe(_ fault: ActiveFault, _ phase: ProbeResult.Phase) async -> [ProbeResult] {
        guard phase == .during else { return await self.process.probe(fault, phase) }
        let name = "point \(fault.action.members[0])"
        var own = ProbeResult(
            phase: phase,
            name: name,
            passed: self.result.passed,
            detail: self.result.detail
        )
        if !self.hasHeld { own.mark = .missedPoint }
        return await [own] + (self.hasStruck ? self.process.probe(fault, phase) : [])
    }

    package func recheck(_ fault: ActiveFault) async -> [String] {
        await self.process.recheck(fault)
    }

    package func awaitEnd(of fault: ActiveFault) async throws -> Bool {
        self.hasStruck ? try await self.process.awaitEnd(of: fault) : true
    }

    package func undo(_ fault: ActiveFault) async throws { try await self.process.undo(fault) }
}
