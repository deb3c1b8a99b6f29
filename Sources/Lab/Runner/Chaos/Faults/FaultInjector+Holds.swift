import Launchers
import ClusterModel
package import Faults
import Platform

/// The members that faults keep stopped or frozen. Drivers consult this where faults overlap.
extension FaultInjector {
    /// Another fault that keeps a member from answering.
    package func hindrance(of member: String, besides id: Int) -> ActiveFault? {
        let needed =
            [member] + (self.member(member) == nil ? [] : self.cluster?.dependencyNames ?? [])
        return self.active.first { $0.id != id && !$0.isUndone && needed.contains(where: $0.holds) }
    }

    /// Another fault that was undone, and after which a member has not answered yet.
    func recovery(of member: String, besides id: Int) -> ActiveFault? {
        self.active.first { $0.id != id && $0.isUndone && $0.struck.contains(member) }
    }

    /// The faults in force that hold a member; the last of them to end brings it back.
    func holders(of member: String) -> [ActiveFault] {
        self.active.filter { !$0.isUndone && $0.holds(member) }
    }

    /// The state of a member that has no process and gets none by itself; otherwise nil.
    func absence(of member: String) async -> String? {
        guard self.exists(member) else { return "removed" }
        // Every fault asks about all members, and must not wait while the lab reads the files of one.
        if let launcher = await self.units.launcher(of: member) {
            return try? await launcher.expectedAbsence(of: member)
        }
        return try? await self.units.absence(of: member)
    }

    /// Refuses a fault on a member that has no process and gets none by itself.
    func requireProcesses(of members: [String], for fault: Fault) async throws {
        // A program may have finished, which the probes then put on record.
        for member in members where !self.isInstance(member) {
            guard let state = try await self.units.absence(of: member) else { continue }
            let advice =
                self.hindrance(of: member, besides: 0).map {
                    "\($0.title) keeps it down; end it with tern heal \($0.id)"
                }
                ?? "start it first with tern start \(member)"
            throw ChaosError(
                .inapplicable,
                "\(fault)",
                "\(member) is \(state == "failed" ? "down" : state) and has no process; \(advice)"
            )
        }
    }

    /// The state of these voters under the active faults, with every member that has no process down.
    package func reachability(of voters: [String], besides id: Int = 0) async -> Reachability {
        let records = self.active.filter { $0.id != id && !$0.isUndone }.map(\.record)
        var cluster = Reachability(members: voters, under: records, at: MonotonicClock.now())
        for name in voters {
            let hasProcess = (try? await self.units.invocation(of: name)) != nil
            let isReleased = self.holders(of: name).isEmpty
            if !hasProcess { cluster.down.insert(name) }
            if hasProcess, isReleased,
                !self.active.contains(where: { !$0.isProbed && $0.targets(name) })
            {
                cluster.down.remove(name)
                cluster.frozen.remove(name)
            }
        }
        return cluster
    }

    /// Reserves a member for an operation, once no other fault is injecting or healing on it.
    package func claim(_ member: String, for id: Int) async {
        while let other = self.active.first(where: {
            $0.id != id && $0.targets(member) && (!$0.isProbed || $0.isUndone)
        }) {
            await self.wait(for: other.id) { !$0.isProbed || $0.isUndone }
        }
        self.noteStruck(member, by: id)
        self.update(id) { $0.released.remove(member) }
    }

    package func noteStruck(_ member: String, by id: Int) {
        self.update(id) { $0.struck.insert(member) }
    }

    /// Ends an operation's reservation of a member.
    package func release(_ member: String, from id: Int) {
        self.update(id) { $0.released.insert(member) }
    }

    /// Resumes a frozen member.
    ///
    /// The pauses go on for their other members.
    package func unpause(_ member: String) async throws {
        try await self.units.unpause(member)
        self.release(member) { $0.record.fault.has(.freezes) }
    }

    /// Starts a member.
    ///
    /// The faults that stopped it go on for their other members.
    package func start(_ member: String) async throws {
        let isDown = try await self.units.invocation(of: member) == nil
        try await self.units.start(member)
        if isDown {
            self.release(member) { $0.record.fault.keepsDown || $0.record.fault.has(.freezes) }
        }
    }

    private func release(_ member: String, from isOver: (ActiveFault) -> Bool) {
        for fault in self.active where fault.struck.contains(member) && isOver(fault) {
            self.release(member, from: fault.id)
        }
    }
}
