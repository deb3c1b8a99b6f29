import Faults

/// Cuts apiservers off from their clients, and leaves the other links of a fault to the members' driver.
struct APIServerLinkDriver: FaultDriver {
    let effect: LinkEffect
    let proxies: APIServerLinks
    /// Nil if the fault has only apiservers as its targets.
    let members: (any FaultDriver)?

    func widen(_ action: FaultAction) async -> FaultAction {
        guard var widened = await self.members?.widen(self.rest(of: action)) else { return action }
        widened.links += action.links.filter(self.isOwn)
        return widened
    }

    func check(_ fault: Fault, _ action: FaultAction) async throws {
        try await self.members?.check(fault, self.rest(of: action))
    }

    func apply(_ fault: ActiveFault) async throws {
        try await self.members?.apply(self.rest(of: fault))
        let rules = fault.action.links.filter(self.isOwn).map {
            LinkRule($0, LinkCondition(self.effect))
        }
        await self.proxies.fabric.apply(rules, id: "\(fault.id)")
    }

    func probe(_ fault: ActiveFault, _ phase: ProbeResult.Phase) async -> [ProbeResult] {
        async let others = self.members?.probe(self.rest(of: fault), phase) ?? []
        let servers = self.proxies.names.filter(fault.action.links.flatMap(\.names).contains)
        let own = await servers.probeEach { [await self.proxies.probe($0, phase)] }
        return await others + own
    }

    func review(_ fault: ActiveFault) async -> [ProbeResult] {
        await self.members?.review(self.rest(of: fault)) ?? []
    }

    func recheck(_ fault: ActiveFault) async -> [String] {
        await self.members?.recheck(self.rest(of: fault)) ?? []
    }

    func awaitEnd(of fault: ActiveFault) -> Bool { false }

    func undo(_ fault: ActiveFault) async throws {
        await self.proxies.fabric.lift("\(fault.id)")
        try await self.members?.undo(self.rest(of: fault))
    }

    private func isOwn(_ link: Link) -> Bool {
        link.names.contains(where: self.proxies.names.contains)
    }

    private func rest(of action: FaultAction) -> FaultAction {
        var rest = action
        rest.links.removeAll(where: self.isOwn)
        return rest
    }

    private func rest(of fault: ActiveFault) -> ActiveFault {
        var rest = fault
        rest.action = self.rest(of: fault.action)
        return rest
    }
}
