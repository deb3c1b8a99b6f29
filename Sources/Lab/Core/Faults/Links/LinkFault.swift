/// What becomes of the bytes on a link.
public enum LinkEffect: Hashable, Sendable {
    /// They wait where they are, and pass when the fault is healed.
    case hold
    /// They are dropped silently.
    case swallow
    /// Each is so many nanoseconds late, more or less by a jitter.
    case delay(latency: Int64, jitter: Int64)
    case limit(bytesPerSecond: Int)
    /// They are lost with their connection, once.
    case reset
    /// Each packet is dropped with this probability, in thousandths.
    case lose(permille: Int)
    /// Some datagrams and connections wait for up to so many nanoseconds, while others overtake them.
    case reorder(latency: Int64, duplicates: Bool)

    public var blocks: Bool { self == .hold || self == .swallow }

    public var reorders: Bool { if case .reorder = self { true } else { false } }
}

/// A fault that blocks, delays or resets the traffic on links.
public struct LinkFault: FaultClass, Hashable {
    public static let kinds: [FaultKind] = [
        .cut, .isolate, .split, .bridge, .ring, .blackhole, .slow, .throttle, .reset, .lossy,
    ]

    public let effect: LinkEffect
    public private(set) var topology: Topology

    init(_ effect: LinkEffect, _ topology: Topology) {
        self.effect = effect
        self.topology = topology
    }

    var targets: [Target] {
        get { self.topology.targets }
        set { self.topology = self.topology.naming(newValue) }
    }

    /// An end of a link that is named like a client, such as `c3`, need not be a member.
    var namedMembers: [String] {
        guard case .between = self.topology else { return self.targets.names }
        return self.targets.names.filter { LinkEnd(client: $0) == nil }
    }

    var words: [String] {
        switch self.topology {
        case .between(let one, let other, let oneWay):
            [one.words, other.words] + self.effect.words + (oneWay ? ["--one-way"] : [])
        case .groups(let groups): [groups.map(\.words).joined(separator: "/")] + self.effect.words
        case .around, .bridge, .ring: self.targets.map(\.description) + self.effect.words
        }
    }

    var requirements: [Capability] {
        let links: Capability =
            switch self.effect {
            case .hold, .swallow, .reset: .blockedLinks
            case .delay, .limit, .reorder: .delayedLinks
            case .lose: .packetLoss
            }
        return (self.effect.reorders ? [.reorderedPackets] : []) + [links]
            + (self.hasClients ? [] : [.peerLinks])
    }

    var hasClients: Bool {
        self.targets.contains(.clients) || self.namedMembers != self.targets.names
    }

    var suitsServices: Bool {
        switch self.topology {
        case .around, .between(_, _, oneWay: false): self.effect.blocks
        default: false
        }
    }

    /// The targets that it cuts off from all clients in both directions; nil if there are none.
    package var cutOffFromClients: [Target]? {
        guard self.effect.blocks else { return nil }
        return switch self.topology {
        case .around(let targets, withClients: true),
            .between(let targets, [.clients], oneWay: false),
            .between([.clients], let targets, oneWay: false):
            targets
        default: nil
        }
    }

    var mechanism: FaultMechanism { .link }
    var isInstant: Bool { self.effect == .reset }
    var keepsDown: Bool { false }
    var beginsAtRequest: Bool { false }

    func resolve(by resolver: inout TargetResolver) throws(UnfitFault) -> FaultAction {
        // A copy makes the same random choices.
        var copy = resolver
        var action = FaultAction(links: try resolver.links(of: self.topology))
        if case .around(let targets, _) = self.topology {
            if self.cutOffFromClients != nil {
                action.links = try copy.silencingAPIServers(among: targets, in: action.links)
            }
            action.isolated = try copy.members(of: targets)
        }
        return action
    }

    func impair(_ cluster: inout Reachability, resolved: [String]) {
        guard self.effect.blocks else { return }
        cluster.silent.formUnion(
            resolved.compactMap { Link(recorded: $0, members: cluster.members) }
        )
    }

    /// Only faults between two different pairs are known not to share a link.
    ///
    /// Reordering is meant to go on during the other faults of a link.
    func conflicts(with other: any FaultClass) -> Bool {
        guard let other = other as? LinkFault, self.effect.reorders == other.effect.reorders else {
            return false
        }
        guard case .between = self.topology, case .between = other.topology else { return true }
        return Set(self.targets) == Set(other.targets)
    }
}

extension Fault {
    /// Its arguments if it is a link fault.
    public var link: LinkFault? { self.rules as? LinkFault }

    /// The same fault on other links; a fault of another class is returned unchanged.
    public func with(topology: Topology) -> Fault {
        var fault = self
        if let link = self.link { fault.rules = LinkFault(link.effect, topology) }
        return fault
    }
}

extension LinkEffect {
    fileprivate var words: [String] {
        switch self {
        case .hold, .swallow, .reset: []
        case .delay(let latency, let jitter):
            [SpanText.print(latency) + (jitter > 0 ? "±\(SpanText.print(jitter))" : "")]
        case .reorder(let latency, let duplicates):
            [SpanText.print(latency), "--reorder"] + (duplicates ? ["--duplicate"] : [])
        case .limit(let rate): [Rate.print(rate)]
        case .lose(let permille):
            ["\(permille / 10)\(permille % 10 == 0 ? "" : ".\(permille % 10)")%"]
        }
    }
}
