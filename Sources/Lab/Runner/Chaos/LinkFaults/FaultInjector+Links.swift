package import Faults

/// The other faults that stand in the way of a link's probe.
extension FaultInjector {
    /// Names an end of a link that is coming back from another fault.
    func startingEnd(of link: Link, besides id: Int) -> String? {
        for case .member(let name) in [link.source, link.target] {
            if let other = self.recovery(of: name, besides: id) {
                return "\(name) is recovering from \(other.title)"
            }
        }
        return nil
    }

    /// What keeps the ends of a link from being asked: another fault, or that one of them is down.
    package func hindrance(of link: Link, besides id: Int) async -> String? {
        if let other = self.obstacle(on: link, besides: id) {
            return "\(other.title) interferes"
        }
        for case .member(let name) in [link.source, link.target] {
            if let state = await self.absence(of: name) {
                return "\(name) is \(state)"
            }
        }
        return nil
    }

    /// Another fault on this direction of a link; a power loss cuts the links of its members.
    func linkFault(on link: Link, besides id: Int) -> ActiveFault? {
        self.active.first { fault in
            guard fault.id != id, !fault.isUndone else { return false }
            let powerless = fault.record.fault.has(.cutsPower) ? fault.action.members : []
            return fault.action.links.contains { $0.covers(link) }
                || powerless.contains { [link.source, link.target].contains(.member($0)) }
        }
    }

    /// Another fault that works on a link, its way back, or a process at its ends.
    private func obstacle(on link: Link, besides id: Int) -> ActiveFault? {
        self.active.first { fault in
            guard fault.id != id && !fault.isUndone else { return false }
            let touches = fault.action.links.contains { other in
                other.covers(link) || other.covers(link.reversed)
            }
            // What was reset or only restarted does not hinder any more.
            if touches && !fault.record.fault.isInstant { return true }
            return fault.action.members.contains { name in
                fault.targets(name)
                    && (link.source == .member(name) || link.target == .member(name))
            }
        }
    }
}
