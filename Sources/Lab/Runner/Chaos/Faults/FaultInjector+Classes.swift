import Faults

/// What does, undoes and probes a fault, by the class of thing that it breaks: the one place that knows
/// all classes.
extension FaultInjector {
    func perform(_ fault: ActiveFault, hold: Bool) async throws {
        switch fault.action {
        case .processes(let effect, let members):
            try await self.strike(members, effect, fault.id, hold: hold)
        case .links(let effect, let links): await self.disturb(links, effect, fault)
        }
    }

    func undo(_ fault: ActiveFault) async throws {
        switch fault.action {
        case .processes(let effect, let members):
            try await self.revive(members.filter(fault.struck.contains), from: effect, of: fault)
        case .links: await self.fabric.lift(fault.ruleID)
        }
    }

    /// Looks at everything that a fault works on, and notes what was seen.
    func probe(_ id: Int, _ phase: ProbeResult.Phase) async {
        guard let fault = self.fault(id) else { return }
        switch fault.action {
        case .processes(_, let members):
            self.note(
                id,
                await self.together(members) { [await self.look(at: $0, phase, fault)] }
            )
        case .links(.reset, _) where phase == .during: self.note(id, [self.resetBit(fault)])
        case .links(_, let links):
            self.note(id, await self.together(links) { await self.look(at: $0, phase, fault) })
        }
    }

    /// Runs a look at each of several things at once; results in the things' order.
    private func together<Thing: Sendable>(
        _ things: [Thing],
        _ look: @escaping @Sendable (Thing) async -> [ProbeResult]
    ) async -> [ProbeResult] {
        await withTaskGroup(of: (Int, [ProbeResult]).self) { group in
            for (index, thing) in things.enumerated() {
                group.addTask { (index, await look(thing)) }
            }
            var results: [Int: [ProbeResult]] = [:]
            for await (index, found) in group { results[index] = found }
            return things.indices.flatMap { results[$0] ?? [] }
        }
    }
}
