import Chaos
import ClusterModel
import Faults

/// A ready member may still lack data. Only `maintenance.caughtUp` can show that it has all writes.
extension ServiceAdmin {
    var seesCatchUp: Bool { self.maintenance[.caughtUp] != nil }

    /// Without the command, `Capabilities` has refused every schedule that would need it.
    func requireCopies(besides name: String) async throws {
        try await self.admin.requireIntactDisks(besides: name)
        guard self.seesCatchUp else { return }
        for other in self.cluster.replicas where other.name != name {
            do { try await self.run(.caughtUp, for: other, on: other) } catch let error
                as FaultNotReady
            {
                try await Task.sleep(for: Self.commandPause)
                throw FaultNotReady("\(other.name) may lack writes that only \(name) has: \(error)")
            }
        }
    }

    func checkCatchUp(of name: String) async throws {
        guard let member = self.cluster[name] else { throw ControlError("\(name) is no member") }
        try await self.run(.caughtUp, for: member, on: member)
    }

    func awaitCatchUp(of member: ResolvedMember) async throws {
        _ = try await self.persist("get \(member.name) to catch up") {
            try await self.run(.caughtUp, for: member, on: member)
        }
    }
}
