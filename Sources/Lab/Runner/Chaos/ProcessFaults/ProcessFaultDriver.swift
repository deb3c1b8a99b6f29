import Disks
import Launchers
import Faults
import Platform

/// Kills, stops, freezes or restarts member processes through their units.
actor ProcessFaultDriver: FaultDriver {
    let effect: ProcessEffect
    let injector: FaultInjector
    /// The processes that the fault found, by member.
    var processes: [String: UnitInvocation] = [:]
    /// The threads of the services that a pause has frozen.
    var stoppedThreads: [String: StoppedThreads] = [:]
    /// When the fault took effect on each member.
    private var effectTimes: [Int64] = []

    init(_ effect: ProcessEffect, injector: FaultInjector) {
        self.effect = effect
        self.injector = injector
    }

    init?(_ fault: Fault, injector: FaultInjector) {
        guard let effect = fault.process?.effect, fault.process?.point == nil else { return nil }
        self.init(effect, injector: injector)
    }

    nonisolated var units: any UnitControl { self.injector.units }
    nonisolated var limits: ProbeLimits { self.injector.limits }

    /// Refuses a stopped member, which the fault's heal would otherwise start.
    func check(_ fault: Fault, _ action: FaultAction) async throws {
        try await self.injector.requireProcesses(of: action.members, for: fault)
    }

    func apply(_ fault: ActiveFault) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for member in fault.action.members {
                group.addTask { try await self.apply(fault, to: member) }
            }
            try await group.waitForAll()
        }
    }

    private func apply(_ fault: ActiveFault, to member: String) async throws {
        // A stop cancels the restart that the member is waiting for. This call also waits for a start in progress.
        let isAwaited = try await self.units.absence(of: member) == nil
        let process = try await self.units.invocation(of: member)
        if process == nil, await self.injector.isInstance(member) { return }
        // Before it is done, since what fails halfway must be undone too.
        if process != nil || self.effect == .stop && isAwaited {
            self.processes[member] = process ?? self.processes[member]
            await self.injector.noteStruck(member, by: fault.id)
        }
        try await self.units.setDeadline(for: member, staysDown: self.effect != .freeze)
        let endsProcess = self.effect != .freeze && self.effect != .restart
        let disk = endsProcess ? await self.units.launcher(of: member)?.disk(of: member) : nil
        disk?.planDowntime(fault.duration)
        let start = MonotonicClock.now()
        switch self.effect {
        case .signal(let number):
            try await self.units.kill(member, signal: number, hold: fault.holdsDown)
        case .stop: try await self.units.stop(member)
        case .freeze: try await self.units.pause(member)
        case .restart:
            try await self.units.stop(member)
            try await self.units.start(member)
        }
        // After an exit, the lab may have read the member's files for seconds.
        let exit = disk?.exitTime ?? .min
        self.effectTimes.append(exit > start ? exit : MonotonicClock.now())
    }

    func effectiveStart() async -> Int64? { self.effectTimes.max() }

    /// A kill that does not hold its members down is over when their units have restarted them all.
    func awaitEnd(of fault: ActiveFault) async throws -> Bool {
        guard case .signal = self.effect, !fault.holdsDown else { return false }
        while await !self.haveReturned(fault.action.members) {
            try await Task.sleep(for: .milliseconds(50))
        }
        return true
    }

    func haveReturned(_ members: [String]) async -> Bool {
        for member in members where await self.injector.exists(member) {
            guard let process = try? await self.units.invocation(of: member),
                process != self.processes[member]
            else { return false }
        }
        return true
    }

    /// Brings members back; one that cannot be does not keep the others away.
    func undo(_ fault: ActiveFault) async throws {
        var failure: (any Error)?
        for member in fault.action.members where fault.struck.contains(member) {
            guard await self.injector.exists(member) else { continue }
            do {
                try await self.effect == .freeze ? self.thaw(member) : self.startAgain(member)
            } catch { failure = failure ?? error }
        }
        if let failure { throw failure }
    }

    private func thaw(_ member: String) async throws {
        guard let process = try await self.units.invocation(of: member),
            await !self.injector.holders(of: member).contains(where: {
                $0.record.fault.has(.freezes)
            })
        else { return }
        do {
            try await self.units.unpause(member)
        } catch {
            // A process that has ended meanwhile is not frozen.
            if await self.units.condition(of: process) != .ended { throw error }
        }
    }

    private func startAgain(_ member: String) async throws {
        // A signalled process that is slow or frozen is still there. A start would leave it alone, and
        // the member would stay down once it has ended.
        if let process = try await self.units.invocation(of: member),
            process == self.processes[member], await !self.isHeldDown(member)
        {
            await self.units.launcher(of: member)?.disk(of: member)?.expectStart(in: .zero)
            try await self.units.stop(member)
        }
        if await !self.isHeldDown(member) { try await self.units.start(member) }
    }

    func isHeldDown(_ member: String) async -> Bool {
        await self.injector.holders(of: member).contains {
            $0.record.fault.keepsDown || $0.isOperation
        }
    }
}
