import Faults
import Platform

extension FaultInjector {
    func strike(
        _ members: [String],
        _ effect: ProcessEffect,
        _ id: Int,
        hold: Bool
    ) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for member in members {
                group.addTask { try await self.strike(member, effect, id, hold: hold) }
            }
            try await group.waitForAll()
        }
    }

    private nonisolated func strike(
        _ member: String,
        _ effect: ProcessEffect,
        _ id: Int,
        hold: Bool
    ) async throws {
        // Before it is done, since what fails halfway must be undone too.
        if let pid = try await self.processes.pid(of: member) {
            await self.update(id) { fault in
                fault.struck.insert(member)
                fault.processes[member] = ProcessIdentity(pid: pid)
            }
        } else if effect == .stop, try await self.processes.absence(of: member) == nil {
            // A stop cancels the restart that the member is waiting for.
            await self.update(id) { $0.struck.insert(member) }
        }
        switch effect {
        case .signal(let number):
            try await self.processes.kill(member, signal: number, hold: hold)
        case .stop: try await self.processes.stop(member)
        case .freeze: try await self.processes.pause(member)
        case .restart:
            try await self.processes.stop(member)
            try await self.processes.start(member)
        }
    }

    /// Lets a member run on, whatever froze it; the pauses go on for everybody else.
    package func unpause(_ member: String) async throws {
        try await self.processes.unpause(member)
        self.release(member) { $0.effect == .freeze }
    }

    /// Starts a member, whatever ended it; the faults that did go on for everybody else.
    package func start(_ member: String) async throws {
        let isDown = try await self.processes.pid(of: member) == nil
        try await self.processes.start(member)
        if isDown { self.release(member) { $0.record.fault.keepsDown } }
    }

    private func release(_ member: String, from isOver: (ActiveFault) -> Bool) {
        for fault in self.active where fault.struck.contains(member) && isOver(fault) {
            self.update(fault.id) { $0.released.insert(member) }
        }
    }

    /// Brings members back; one that cannot be does not keep the others away.
    func revive(_ members: [String], from effect: ProcessEffect, of fault: ActiveFault) async throws
    {
        var failure: (any Error)?
        for member in members {
            do {
                if effect == .freeze {
                    try await self.thaw(member)
                } else {
                    try await self.startAgain(member, struck: fault.processes[member])
                }
            } catch { failure = failure ?? error }
        }
        if let failure { throw failure }
    }

    /// The faults in force that hold a member; the last of them to end brings it back.
    private func holders(of member: String) -> [ActiveFault] {
        self.active.filter { !$0.isUndone && $0.holds(member) }
    }

    private func thaw(_ member: String) async throws {
        guard let pid = try await self.processes.pid(of: member),
            !self.holders(of: member).contains(where: { $0.effect == .freeze })
        else { return }
        let process = ProcessIdentity(pid: pid)
        do {
            try await self.processes.unpause(member)
        } catch {
            // A process that has ended meanwhile is not frozen.
            if process.isAlive { throw error }
        }
    }

    private func startAgain(_ member: String, struck: ProcessIdentity?) async throws {
        var isHeld: Bool { self.holders(of: member).contains(where: \.record.fault.keepsDown) }
        // A signalled process that is slow or frozen is still there. A start would leave it alone, and
        // the member would stay down once it has ended.
        if let pid = try await self.processes.pid(of: member), pid == struck?.pid, !isHeld {
            try await self.processes.stop(member)
        }
        if !isHeld { try await self.processes.start(member) }
    }
}
