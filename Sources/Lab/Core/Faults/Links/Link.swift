public enum LinkEnd: Hashable, Sendable, CustomStringConvertible {
    case member(String)
    /// The client that dials from 127.1.0.N, called cN.
    case client(Int)
    /// In a rule: every client. As the source of a connection: a client that did not say who it is.
    case clients

    /// The name users see: `n1`, `c3` or `clients`.
    public var description: String {
        switch self {
        case .member(let name): name
        case .client(let number): "c\(number)"
        case .clients: "clients"
        }
    }

    /// The clients that a name means which no member has: `clients`, or one, such as `c3`.
    init?(client name: String) {
        if name == "clients" {
            self = .clients
            return
        }
        guard name.first == "c", let number = Int(name.dropFirst()), (1...65_535).contains(number)
        else { return nil }
        self = .client(number)
    }

    /// Whether a rule about this end also speaks about `end`.
    public func covers(_ end: LinkEnd) -> Bool {
        guard self != end else { return true }
        guard case (.clients, .client) = (self, end) else { return false }
        return true
    }
}

/// The way bytes travel from one end to another; the way back is another link.
public struct Link: Hashable, Sendable, CustomStringConvertible {
    public var source: LinkEnd
    public var target: LinkEnd

    public init(from source: LinkEnd, to target: LinkEnd) {
        self.source = source
        self.target = target
    }

    public var reversed: Link { Link(from: self.target, to: self.source) }

    public var description: String { "\(self.source)>\(self.target)" }

    /// Whether a rule about this link also speaks about `link`.
    public func covers(_ link: Link) -> Bool {
        self.source.covers(link.source) && self.target.covers(link.target)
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

extension Link {
    /// Reads a link's `description` from a record; nil for the name of a process.
    init?(recorded text: String, members: [String] = []) {
        let ends = text.split(separator: ">").map(String.init).map { name in
            members.contains(name) ? .member(name) : LinkEnd(client: name) ?? .member(name)
        }
        guard ends.count == 2 else { return nil }
        self.init(from: ends[0], to: ends[1])
    }

    package var names: [String] { [self.source.description, self.target.description] }
}

extension FaultRecord {
    /// Its links, one for each direction; empty unless it is a link fault.
    package var links: [Link] { self.resolved.compactMap { Link(recorded: $0) } }

    /// Its processes, or the ends of its links.
    package var ends: [String] { self.resolved.flatMap { Link(recorded: $0)?.names ?? [$0] } }
}
