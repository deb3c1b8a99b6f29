import Launchers
import Faults
import NIOPosix

/// Cuts instances of the user's programs off from members, at the instances' own proxies.
struct InstanceLinkDriver: FaultDriver {
    let effect: LinkEffect
    let proxies: [String: InstanceLinks]
    let units: any UnitControl

    /// Only the links between an instance and a member that it has a proxy for.
    func widen(_ action: FaultAction) -> FaultAction {
        var action = action
        action.links.removeAll { !self.isProxied($0) && !self.isProxied($0.reversed) }
        return action
    }

    private func isProxied(_ link: Link) -> Bool {
        self.proxies["\(link.source)"]?.names.contains("\(link.target)") ?? false
    }

    private func pairs(of fault: ActiveFault) -> [(instance: String, member: String)] {
        fault.action.links.filter(self.isProxied).map { ("\($0.source)", "\($0.target)") }
    }

    func check(_ fault: Fault, _ action: FaultAction) throws {
        guard action.links.isEmpty else { return }
        throw ChaosError(
            .unusable,
            "\(fault)",
            "programs have proxies only to the first members, and only if the schedule cuts one off"
        )
    }

    func apply(_ fault: ActiveFault) async {
        for (instance, pairs) in Dictionary(grouping: self.pairs(of: fault), by: \.instance) {
            await self.proxies[instance]?.block(
                pairs.map(\.member),
                with: self.effect,
                fault: fault.id
            )
        }
    }

    func probe(_ fault: ActiveFault, _ phase: ProbeResult.Phase) async -> [ProbeResult] {
        await self.pairs(of: fault).probeEach { instance, member in
            guard var result = await self.proxies[instance]?.probe(member, phase, of: instance)
            else { return [] }
            if phase == .during, let bypass = await self.bypass(by: instance, to: member) {
                (result.passed, result.detail) = (false, bypass)
            }
            return [result]
        }
    }

    func recheck(_ fault: ActiveFault) async -> [String] {
        var evidence: [String?] = []
        for (instance, member) in self.pairs(of: fault) {
            evidence.append(await self.bypass(by: instance, to: member))
        }
        return evidence.compactMap(\.self)
    }

    func awaitEnd(of fault: ActiveFault) -> Bool { false }

    func undo(_ fault: ActiveFault) async {
        for proxies in self.proxies.values { await proxies.heal(fault: fault.id) }
    }

    /// A sentence if an instance reaches a member past its proxy.
    private func bypass(by instance: String, to member: String) async -> String? {
        let processes = (try? await self.units.invocation(of: instance))?.localProcesses ?? []
        let proxies = self.proxies[instance]
        // The kernel takes long to list its sockets, which must not hold up the polls of the members.
        let isBypassed = try? await NIOThreadPool.singleton.runIfActive {
            proxies?.isBypassed(member, by: processes) == true
        }
        guard isBypassed == true else { return nil }
        return "\(instance) is connected to \(member) directly; make it use only ETCDCTL_ENDPOINTS"
    }
}
