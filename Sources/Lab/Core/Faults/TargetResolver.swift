public import Basics

/// Turns targets by role into members and links, at the moment a fault fires.
///
/// Roles name members that run: to kill, cut off or freeze one that is down shows nothing.
public struct TargetResolver: Sendable {
    /// All members, in the cluster's order.
    public var members: [String]
    /// Those that have a process, in the same order.
    public var running: [String]
    /// Who leads now; nil when nobody does, or nobody had to be asked.
    public var leader: String?
    /// What `@any`, `@majority` and the shuffles draw from.
    public var random: SeededRandom
    /// Who was a member once: whoever names one of them hits nobody, and makes no mistake.
    public var former: Set<String> = []
    /// The members that do not vote.
    public var learners: Set<String> = []
    /// The programs' instances and the dependencies, which the roles of members never match.
    package var services: [String] = []
    /// The instances among them.
    package var instances: [String] = []
    /// The instance with the newest claim.
    package var holder: String?
    /// The zone of each member that has one.
    package var zones: [String: String] = [:]
    /// The service of each member of a system.
    package var memberServices: [String: String] = [:]
    /// The leader of each service that a target asks for.
    package var serviceLeaders: [String: String] = [:]
    /// The members that roles such as `@any` choose from; nil for all.
    package var mainMembers: [String]?
    /// The Kubernetes components on the node of each member.
    package var components: [String: [String]] = [:]
    /// The apiservers that can be cut off from their clients.
    package var proxiedAPIServers: [String] = []
    /// Whether halves and rings are drawn, which simulated members, all alike, do not need.
    public var shuffles = true

    /// A resolver for that cluster at that moment; all members run unless it is said who does.
    public init(
        members: [String],
        running: [String]? = nil,
        leader: String?,
        random: SeededRandom
    ) {
        self.members = members
        self.running = running ?? members
        self.leader = leader
        self.random = random
    }

    /// The members that several targets stand for, each once.
    public mutating func members(of targets: [Target]) throws(UnfitFault) -> [String] {
        var found: [String] = []
        for target in targets {
            found += try self.members(of: target).filter { !found.contains($0) }
        }
        return found
    }

    /// The same, and the Kubernetes components of the nodes and zones among the targets.
    mutating func processes(of targets: [Target]) throws(UnfitFault) -> [String] {
        let members = try self.members(of: targets)
        let places = targets.filter {
            switch $0 {
            case .node, .zone: true
            default: false
            }
        }
        return try members + self.members(of: places).flatMap { self.components[$0] ?? [] }
    }

    /// The members a target stands for, in the cluster's order.
    mutating func members(of target: Target) throws(UnfitFault) -> [String] {
        let candidates = self.running.filter { self.mainMembers?.contains($0) != false }
        switch target {
        case .member(let name):
            return self.former.contains(name) ? [] : [try self.known(name)]
        case .leader: return [try self.theLeader()]
        case .serviceLeader(let service):
            guard let leader = self.serviceLeaders[service] else {
                throw UnfitFault("cannot resolve \(target): \(service) has no leader", exitCode: 3)
            }
            return [leader]
        case .followers:
            let leader = try self.theLeader()
            return try self.someone(candidates.filter { $0 != leader }, as: target)
        case .follower:
            let followers = try self.members(of: .followers)
            return [followers[self.random.below(followers.count)]]
        case .any:
            let running = try self.someone(candidates, as: target)
            return [running[self.random.below(running.count)]]
        case .majority:
            let majority = (self.mainMembers ?? self.members).count / 2 + 1
            guard candidates.count >= majority else {
                throw UnfitFault(
                    "cannot resolve \(target): \(self.census), and a majority is \(majority)"
                )
            }
            let drawn = self.drawn(candidates).prefix(majority)
            return self.running.filter { drawn.contains($0) }
        case .all: return try self.someone(candidates, as: target)
        case .clients:
            throw UnfitFault("@clients is not valid here: give a member name")
        case .node(let name):
            return try self.members(of: name == "leader" ? .leader : .member(name))
        case .trigger:
            throw UnfitFault("@trigger is valid only in a step that has the key \"when\"")
        case .zone(let name), .service(let name):
            let (groups, noun) =
                target == .zone(name) ? (self.zones, "zone") : (self.memberServices, "service")
            let all = self.members.filter { groups[$0] == name }
            guard !all.isEmpty else { throw UnfitFault("no member is in \(noun) \(name)") }
            // A group that is down must still be a target of `tern start`.
            return all.contains(where: self.running.contains)
                ? all.filter(self.running.contains) : all
        case .apps where !self.instances.isEmpty: return self.instances
        case .apps, .holder:
            guard let holder = self.holder else {
                throw UnfitFault("\(target) is valid only in the schedule of a run with a program")
            }
            return [holder]
        }
    }

    /// The ends of a link a target stands for: members, the clients, or the client called cN.
    private mutating func ends(
        of target: Target,
        avoiding other: [LinkEnd]
    ) throws(UnfitFault) -> [LinkEnd] {
        switch target {
        case .clients: return [.clients]
        case .any:
            let free = self.running.filter {
                !other.contains(.member($0)) && self.mainMembers?.contains($0) != false
            }
            guard !free.isEmpty else { return [] }
            return [.member(free[self.random.below(free.count)])]
        case .member(let name) where !(self.members + self.services).contains(name):
            if let client = LinkEnd(client: name) { return [client] }
            return try self.members(of: target).map { .member($0) }
        default: return try self.members(of: target).map { .member($0) }
        }
    }

    private mutating func ends(
        of targets: [Target],
        avoiding other: [LinkEnd] = []
    ) throws(UnfitFault) -> [LinkEnd] {
        var ends: [LinkEnd] = []
        for target in targets {
            ends += try self.ends(of: target, avoiding: other).filter { !ends.contains($0) }
        }
        return ends
    }

    /// The links from each end of the one to each end of the other, one way.
    mutating func links(from one: [Target], to other: [Target]) throws(UnfitFault) -> [Link] {
        // Whoever is drawn is drawn from those the other end leaves.
        if one == [.any] && other != [.any] {
            return try self.links(from: other, to: one).map(\.reversed)
        }
        let sources = try self.ends(of: one)
        let targets = try self.ends(of: other, avoiding: sources)
        let links = sources.flatMap { source in
            targets.compactMap { target in
                source == target ? nil : Link(from: source, to: target)
            }
        }
        let usable = links.filter { link in
            [link.source, link.target].contains { if case .member = $0 { true } else { false } }
        }
        guard !usable.isEmpty else {
            throw UnfitFault("\(one.words) \(other.words): there is no link between the two")
        }
        return usable
    }

    /// The names in an order drawn from the seed, if orders are drawn at all.
    mutating func shuffled(_ names: [String]) -> [String] {
        self.shuffles ? self.drawn(names) : names
    }

    private mutating func drawn(_ names: [String]) -> [String] {
        var names = names
        for index in names.indices.reversed() where index > 0 {
            names.swapAt(index, self.random.below(index + 1))
        }
        return names
    }

    // Refusals.

    /// How many members run, for a sentence.
    private var census: String {
        let count = self.running.count
        return "\(count) of \(self.members.count) members \(count == 1 ? "is" : "are") running"
    }

    private func someone(_ found: [String], as target: Target) throws(UnfitFault) -> [String] {
        guard found.isEmpty else { return found }
        throw UnfitFault("cannot resolve \(target): no member has this role; \(self.census)")
    }

    private func theLeader() throws(UnfitFault) -> String {
        if let leader = self.leader { return leader }
        let hasMajority = self.running.count * 2 > self.members.count
        let reason = hasMajority ? "; try again" : ": only \(self.census)"
        throw UnfitFault("cannot resolve @leader: the cluster has no leader\(reason)", exitCode: 3)
    }

    private func known(_ name: String) throws(UnfitFault) -> String {
        guard !(self.members + self.services).contains(name) else { return name }
        let hint = name == "leader" ? "; the role is written @leader" : ""
        throw UnfitFault(
            Suggestion.unknownMemberMessage(name, among: self.members + self.services) + hint
        )
    }
}

/// A fault that cannot be done to this cluster now: one sentence that says why.
public struct UnfitFault: Error, Hashable, Sendable, CustomStringConvertible {
    public let description: String
    /// 64 for what makes no sense for this cluster, 3 for what might be possible later.
    package let exitCode: Int32

    init(_ description: String, exitCode: Int32 = 64) {
        self.description = description
        self.exitCode = exitCode
    }
}

extension UnfitFault: ExitCoded {}
