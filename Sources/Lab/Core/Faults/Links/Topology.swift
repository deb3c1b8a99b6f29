/// Which links a fault works on, before anybody knows who is who.
public enum Topology: Hashable, Sendable {
    /// Those from each of the one end to each of the other, and back unless `oneWay`.
    case between([Target], [Target], oneWay: Bool)
    /// The links from each of these members to every other member, and with `withClients` to the clients.
    case around([Target], withClients: Bool)
    /// The links between members of different groups; unlisted members form one more group.
    case groups([[Target]])
    /// Those between two halves of the others, which only these members still reach.
    case bridge([Target])
    /// Those that every member can do without and still reach a majority, no two the same one.
    case ring

    /// The targets it names, in the order it names them.
    var targets: [Target] {
        switch self {
        case .between(let one, let other, _): one + other
        case .around(let targets, _), .bridge(let targets): targets
        case .groups(let groups): groups.flatMap { $0 }
        case .ring: []
        }
    }

    /// The same shape with these in the places of `targets`.
    func naming(_ targets: [Target]) -> Topology {
        switch self {
        case .between(let one, _, let oneWay):
            return .between(
                Array(targets.prefix(one.count)),
                Array(targets.dropFirst(one.count)),
                oneWay: oneWay
            )
        case .around(_, let withClients): return .around(targets, withClients: withClients)
        case .bridge: return .bridge(targets)
        case .groups(let groups):
            var rest = targets.makeIterator()
            return .groups(groups.map { group in group.compactMap { _ in rest.next() } })
        case .ring: return self
        }
    }
}

extension TargetResolver {
    /// The links that a topology means now, each way of them by itself.
    mutating func links(of topology: Topology) throws(UnfitFault) -> [Link] {
        switch topology {
        case .between(let one, let other, let oneWay):
            let links = try self.links(from: one, to: other)
            return oneWay ? links : Self.bothWays(links)
        case .around(let targets, let withClients):
            // The members of an isolated zone still reach each other.
            return self.around(try self.members(of: targets), withClients: withClients).filter {
                link in
                guard let zone = self.zones["\(link.source)"], targets.contains(.zone(zone)) else {
                    return true
                }
                return self.zones["\(link.target)"] != zone
            }
        case .groups(let groups):
            return Self.between(try self.disjoint(groups))
        case .bridge(let targets):
            let middle = try self.members(of: targets)
            let others = self.shuffled(self.members.filter { !middle.contains($0) })
            let half = others.count / 2
            return Self.between([Array(others[..<half]), Array(others[half...])])
        case .ring: return try self.ring()
        }
    }

    /// Gives each apiserver among the targets, or on their nodes, its links to the clients and no others.
    func silencingAPIServers(among targets: [Target], in links: [Link]) throws(UnfitFault) -> [Link]
    {
        var resolver = self
        let apiservers = try resolver.processes(of: targets).filter(self.proxiedAPIServers.contains)
        return links.filter { !$0.names.contains(where: apiservers.contains) }
            + Self.bothWays(apiservers.map { Link(from: .member($0), to: .clients) })
    }

    /// Every link of `members`, to each other, to the rest and perhaps to the clients.
    private func around(_ members: [String], withClients: Bool) -> [Link] {
        var links: [Link] = []
        for member in members {
            let others = self.members.filter { $0 != member }.map { LinkEnd.member($0) }
            links += (others + (withClients ? [.clients] : [])).map {
                Link(from: .member(member), to: $0)
            }
        }
        return Self.bothWays(links)
    }

    /// Every member keeps a majority, no two the same one, over the fewest links that allow it: the
    /// graph of Harary, "The maximum connectivity of a graph" (1962).
    ///
    /// A link that is left is left both ways, since a leader needs answers. Of three members one
    /// therefore reaches both others.
    private mutating func ring() throws(UnfitFault) -> [Link] {
        let count = self.members.count
        guard count >= 3 else {
            throw UnfitFault("ring: at least three members are required, found \(count)")
        }
        let ring = self.shuffled(self.members)
        // With so many others each is a bare majority: the nearest on both sides, and where their
        // number is odd, the one opposite.
        let others = count / 2
        let cuts = ring.indices.flatMap { one in
            ring.indices[(one + 1)...].filter { other in
                let distance = min(other - one, count - other + one)
                let isOpposite = !others.isMultiple(of: 2) && other - one == count / 2
                return distance > others / 2 && !isOpposite
            }.map { Link(from: .member(ring[one]), to: .member(ring[$0])) }
        }
        return Self.bothWays(cuts)
    }

    /// The members of each group, and last those that nobody named.
    private mutating func disjoint(_ groups: [[Target]]) throws(UnfitFault) -> [[String]] {
        var taken: Set<String> = []
        var result: [[String]] = []
        for group in groups {
            var names: [String] = []
            for target in group {
                // A role may cover members that stand in another group already.
                names += try self.members(of: target).filter { taken.insert($0).inserted }
            }
            result.append(names)
        }
        return result + [self.members.filter { !taken.contains($0) }]
    }

    private static func between(_ groups: [[String]]) -> [Link] {
        let links = groups.indices.flatMap { one in
            groups.indices.filter { $0 > one }.flatMap { other in
                groups[one].flatMap { near in
                    groups[other].map { Link(from: .member(near), to: .member($0)) }
                }
            }
        }
        return Self.bothWays(links)
    }

    /// Each of the links and the way back, once, also where both are among them.
    private static func bothWays(_ links: [Link]) -> [Link] {
        links.pairs.flatMap { [$0, $0.reversed] }
    }
}
