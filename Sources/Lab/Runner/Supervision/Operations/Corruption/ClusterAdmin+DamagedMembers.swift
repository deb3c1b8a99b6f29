import Chaos
import ClusterModel
import Faults
import Launchers
import Platform

/// The state of the disk on which the lab has started a member.
enum DiskDamage: String {
    case corrupted, old, empty
}

extension ClusterAdmin {
    /// Follows the members that an earlier supervisor has damaged.
    func watchDamagedMembers() async {
        for member in await self.roster.cluster.localMembers {
            guard await self.procedures.diskDamage(of: member) != nil else { continue }
            let events = self.host.events()
            Task { await self.replaceAfterCrash(member, events) }
        }
    }

    /// Follows a member for as long as its disk has damage, which it may notice much later.
    func replaceAfterCrash(_ member: ResolvedMember, _ events: AsyncStream<MemberEvent>) async {
        var isExitRequested = false
        // The exits during a replacement must not cause another.
        var lastAttemptEnd = Int64.min
        for await event in events where event.member == member.name {
            guard await self.procedures.diskDamage(of: member) != nil else { return }
            switch event.kind {
            case .started: isExitRequested = false
            case .killed, .stopping: isExitRequested = true
            case .exited where !isExitRequested && event.time > lastAttemptEnd:
                // A replacement that fails has a record of its own, and is tried again at the next exit.
                try? await self.replaceCrashed(member)
                lastAttemptEnd = MonotonicClock.now()
            default: break
            }
        }
    }

    private func replaceCrashed(_ member: ResolvedMember) async throws {
        let name = member.name
        // An operation that starts the member may bring it back by itself.
        let reserved = await self.roster.cluster.pendingOperation?.reservedMembers ?? []
        let canReplace = try await self.replacement(of: name).has(.removesMember)
        try await self.retry("replace \(name)", within: Self.transferLimit) { () -> Void? in
            guard await self.roster.cluster.pendingOperation == nil else { return nil }
            guard let damage = await self.procedures.diskDamage(of: member) else { return () }
            if reserved.contains(name), try await self.host.absence(of: name) == nil { return () }
            // Another empty disk would only repeat the exit.
            if canReplace || damage != .empty { try await self.injectReplacement(of: name) }
            return ()
        }
    }
}
