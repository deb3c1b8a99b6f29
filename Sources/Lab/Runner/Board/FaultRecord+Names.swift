import Faults

extension FaultRecord {
    /// Its fault with the names of the members that it hit in place of roles.
    ///
    /// The links of a bridge do not name its middle, so there only `leader` replaces a role.
    func namedFault(leader: String) -> Fault {
        if self.fault.has(.addsMember) {
            return self.fault.naming(addedMember: self.resolved.first)
        }
        let roles = self.fault.targets.filter {
            if case .member = $0 { false } else { $0 != .clients }
        }
        guard !roles.isEmpty, !roles.contains(where: \.needsProgram) else { return self.fault }
        guard let topology = self.fault.link?.topology else {
            return self.fault.aimed(at: self.resolved.map(Target.member))
        }
        let named = self.fault.with(topology: self.named(topology, leader: leader))
        // The syntax refuses two ends that are written alike.
        return (try? Fault(parsing: named.description)) ?? self.fault
    }

    private func named(_ topology: Topology, leader: String) -> Topology {
        let links = self.links.map { link in
            [link.source, link.target].map { $0 == .clients ? Target.clients : .member("\($0)") }
        }
        // Each link of a fault in both directions is followed by its reverse. Those of members that
        // share an address with a target come last, in no such order.
        let forward = stride(from: 0, to: links.count - 1, by: 2)
            .prefix { links[$0 + 1] == links[$0].reversed() }.map { links[$0] }
        func ends(_ links: [[Target]], _ side: Int) -> [Target] {
            links.reduce(into: []) { if !$0.contains($1[side]) { $0.append($1[side]) } }
        }
        switch topology {
        case .between(_, _, let oneWay):
            let pairs = oneWay ? links : forward
            return .between(ends(pairs, 0), ends(pairs, 1), oneWay: oneWay)
        case .around(_, let withClients): return .around(ends(forward, 0), withClients: withClients)
        case .groups:
            var groups: [[Target]] = []
            for member in ends(links, 0) {
                if let index = groups.firstIndex(where: { !links.contains([$0[0], member]) }) {
                    groups[index].append(member)
                } else {
                    groups.append([member])
                }
            }
            return .groups(groups)
        case .bridge(let middle):
            return .bridge(middle.map { $0 == .leader && !leader.isEmpty ? .member(leader) : $0 })
        case .ring: return .ring
        }
    }
}
