import Chaos
import ClusterModel
import Faults
import Launchers

extension ServiceAdmin {
    /// Without IDs, an interrupted replacement starts over.
    func listedID(of member: ResolvedMember) -> UInt64? { nil }

    func add(_ member: ResolvedMember) async throws -> ProbeResult {
        let state = try await self.join(member)
        return .result(member.name, "was added and \(state); \(self.evidence("lists it"))")
    }

    func remove(_ member: ResolvedMember) async throws -> ProbeResult {
        try await self.leave(member)
        let remains = try await self.admin.retire(member)
        return .result(
            member.name,
            "was removed, and \(remains); \(self.evidence("no longer lists it"))"
        )
    }

    func replace(_ member: ResolvedMember, formerID: UInt64?) async throws -> ProbeResult {
        try await self.leave(member)
        _ = try await self.admin.reset(member)
        let state = try await self.join(member)
        return .result(
            member.name,
            "was replaced and \(state); \(self.evidence("dropped it and lists it again"))"
        )
    }

    private func evidence(_ observation: String) -> String {
        self.maintenance[.members] == nil
            ? "the member list is unknown without maintenance.members" : "the system \(observation)"
    }

    /// Some systems accept only a running member.
    ///
    /// In others it exits until it is added, and so is started again.
    private func join(_ member: ResolvedMember) async throws -> String {
        await self.claim(member)
        try await self.request("add \(member.name)") {
            try await self.admin.injector.start(member.name)
            try await self.change(member, toListed: true)
        }
        let state = try await self.recover(member)
        try await self.confirm(member, isListed: true)
        return state
    }

    /// Some systems list a member for as long as it runs, so the list is checked after its end.
    private func leave(_ member: ResolvedMember) async throws {
        await self.claim(member)
        try await self.request("remove \(member.name)") {
            try await self.reviveAfterFaults(member)
            try await self.change(member, toListed: false)
        }
        if self.admin.overlapsFaults {
            // These checks did not precede the command, and the member may have the last copy of a write.
            try await self.persist("remove \(member.name)") {
                try await self.admin.requireQuorum(without: [member.name])
                try await self.requireCopies(besides: member.name)
            }
        }
        try await self.admin.destroy(member.name)
        try await self.confirm(member, isListed: false)
    }

    /// A heal leaves a claimed member down or frozen, but the system may need it for as long as it lists it.
    private func reviveAfterFaults(_ member: ResolvedMember) async throws {
        guard self.admin.overlapsFaults, await !self.admin.isUnderFault,
            (try? await self.isListed(member)) != false
        else { return }
        if try await self.admin.host.snapshot(of: member.name).state == .paused {
            try await self.admin.injector.unpause(member.name)
        }
        try await self.admin.injector.start(member.name)
    }

    /// Repeats a change until it succeeds.
    ///
    /// Under a fault, a leader may accept it and then be deposed, so it is made again after the heal.
    private func request(_ goal: String, _ change: () async throws -> Void) async throws {
        let wasUnderFault = await self.admin.isUnderFault
        try await self.persist(goal, change)
        guard await self.admin.isUnderFault || wasUnderFault else { return }
        if await self.admin.isUnderFault {
            await self.admin.roster.show("waiting for the end of the faults")
        }
        try await self.admin.retry(goal) { () -> Void? in await self.admin.isUnderFault ? nil : () }
        try await Task.sleep(for: Self.settling)
        try await self.persist(goal, change)
    }

    private func change(_ member: ResolvedMember, toListed isListed: Bool) async throws {
        let leader = try await self.leader(avoiding: member)
        do {
            try await self.run(isListed ? .add : .remove, for: member, on: leader)
        } catch let error as FaultNotReady {
            // This attempt or an earlier one may have taken effect without its answer.
            guard (try? await self.isListed(member)) == isListed else { throw error }
        }
    }

    private func confirm(_ member: ResolvedMember, isListed: Bool) async throws {
        try await self.persist("\(isListed ? "add" : "remove") \(member.name)") {
            guard let found = try await self.isListed(member), found != isListed else { return }
            throw FaultNotReady("maintenance.members \(found ? "still lists" : "does not list") it")
        }
    }

    /// Nil if the cluster file has no command for the list.
    private func isListed(_ member: ResolvedMember) async throws -> Bool? {
        guard self.maintenance[.members] != nil else { return nil }
        let leader = try await self.leader(avoiding: member)
        let output = try await self.run(.members, for: member, on: leader)
        let words = output.split { !$0.isLetter && !$0.isNumber && !".-_".contains($0) }
        let listed = self.cluster.replicas.filter { replica in
            words.contains { $0 == replica.name || $0 == replica.host }
        }
        // An error message proves no removal, and a new member that leads only itself has not joined.
        guard listed.contains(where: { $0.name != member.name }) else {
            throw FaultNotReady("maintenance.members prints no other member's name or address")
        }
        return listed.contains { $0.name == member.name }
    }
}
