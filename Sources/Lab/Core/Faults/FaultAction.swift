/// What a fault does, once it is known to whom.
public enum FaultAction: Hashable, Sendable {
    case processes(ProcessEffect, [String])
    case links(LinkEffect, [Link])

    /// Whom it hits, as records write it: members' names, or `n1>n2` for each way of a link.
    public var resolved: [String] {
        switch self {
        case .processes(_, let members): members
        case .links(_, let links): links.map(\.description)
        }
    }

    public var links: [Link] {
        guard case .links(_, let links) = self else { return [] }
        return links
    }

    /// The members whose processes it works on.
    public var members: [String] {
        guard case .processes(_, let members) = self else { return [] }
        return members
    }
}

extension [Link] {
    /// Each pair of ends once, whichever ways between them are in the list.
    public var pairs: [Link] {
        var pairs: [Link] = []
        for link in self where !pairs.contains(link) && !pairs.contains(link.reversed) {
            pairs.append(link)
        }
        return pairs
    }
}

extension TargetResolver {
    /// Whom a fault hits now; draws from the resolver's seed.
    public mutating func action(of fault: Fault) throws(UnfitFault) -> FaultAction {
        switch fault.meaning {
        case .processes(let effect, let targets):
            return .processes(effect, try self.members(of: targets))
        case .links(let effect, let topology):
            let links = try self.links(of: topology)
            guard !links.isEmpty else {
                throw UnfitFault("\(fault): no link would be cut")
            }
            return .links(effect, links)
        }
    }
}
