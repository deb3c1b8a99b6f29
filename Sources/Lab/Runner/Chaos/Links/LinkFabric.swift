package import Launchers
package import ClusterModel
import Basics
package import Faults
package import LabPlatform
import Platform

/// All the links of a cluster: a proxy in front of every member's peer and client address, which
/// knows who dialled and does to each ordered pair's bytes what the active rules demand.
///
/// A member advertises one URL to all its peers, so the proxy finds the source of each connection by
/// the process that owns the dialling socket; clients are told apart by their address 127.1.0.N.
/// Each accepted connection has two pumps, one per direction, and each obeys the link its bytes
/// travel on, whoever dialled. A dialler that cannot be found is refused.
///
/// Not modelled, except with `ProxiedSide.dropsHandshakes`: the handshake of a connection.
/// The kernel accepts on the proxy's behalf, so to
/// dial over a cut link succeeds and then hangs; the member is dialled only once the way from the
/// dialler to it is open. Latency applies to bytes, not to the handshake.
///
/// Everything happens on the socket actor, whose thread sleeps when no byte moves. Rules,
/// connections and listeners end with `shutdown` or with the process.
@SocketActor
package final class LinkFabric {
    private(set) var proxies: [Proxy] = []
    /// Applies the delays and bandwidth limits between network namespaces, which have no proxies.
    private(set) var relay: PacketRelay?
    private var random: SeededRandom
    private var links: [Link: LinkState] = [:]
    private var rules: [(id: String, rules: [LinkRule])] = []
    /// The conditions between zones, to which faults add.
    private(set) var standing: [Link: LinkCondition] = [:]
    var connections: [UInt64: ProxiedConnection] = [:]
    private var lastConnection: UInt64 = 0
    let owners = ConnectionOwner()
    private(set) var processes: [(name: String, invocation: UnitInvocation)] = []
    private var down: Set<String> = []
    /// As whom the connections of probes are meant, by the port they were dialled from.
    ///
    /// A connection is kept until its probe has read what it carried: the member may end it first.
    var probes: [Int: (end: LinkEnd, connection: ProxiedConnection?)] = [:]
    private(set) var isClosed = false
    /// Connections nobody could say who dialled.
    var refusals = 0
    /// Whether another try to listen is due, after one that the system lacked the means for.
    private var isShortOfMeans = false
    /// How long bytes waited on each link for nobody but the fabric.
    package private(set) var delays = DelayLog()
    /// Nil unless the responses of the members are read.
    private(set) var responses: ResponseLog?

    private init(seed: UInt64) {
        self.random = SeededRandom(seed: seed)
    }

    /// Opens the proxies of all members; `seed` decides every jitter drawn later.
    ///
    /// Throws when a port cannot be bound. Connections of members wait until `memberStarted` has told
    /// whose process is whose, and are refused when that takes too long.
    package static func start(members: [FabricMember], seed: UInt64) async throws -> LinkFabric {
        let fabric = LinkFabric(seed: seed)
        do {
            for member in members { try fabric.open(member) }
        } catch {
            fabric.shutdown()
            throw error
        }
        return fabric
    }

    /// Reads the responses on all later connections.
    func readResponses() { self.responses = ResponseLog() }

    /// Opens the proxies of new members, and closes those of members that are no longer listed.
    package func follow(_ members: [FabricMember]) throws {
        let names = members.map(\.name)
        for proxy in self.proxies where !names.contains(proxy.member) { proxy.end() }
        self.proxies.removeAll { !names.contains($0.member) }
        for member in members where !self.proxies.contains(where: { $0.member == member.name }) {
            try self.open(member)
            self.memberStopped(member.name)
        }
    }

    private func open(_ member: FabricMember) throws {
        let sides: [(ProxyKind, ProxiedSide?)] = [(.peer, member.peer), (.client, member.client)]
        for case (let kind, let side?) in sides {
            if kind == .peer { try Self.checkKernelAnswers() }
            let proxy = try Proxy(
                member: member.name,
                kind: kind,
                side: side,
                tls: member.tls[kind]
            ) {
                [weak self] socket, proxy in self?.accepted(socket, at: proxy)
            }
            self.proxies.append(proxy)
            try proxy.listen(true)
        }
    }

    private static func checkKernelAnswers() throws(ChaosError) {
        do {
            try SocketTable.checkAnswers()
        } catch {
            throw ChaosError(
                .failed,
                "identifying the owners of connections",
                "the kernel does not report them; load the tcp_diag module, or set links:"
                    + " direct"
            )
        }
    }

    // Members.

    /// Says that a member has a process: its connections are known as its own, and
    /// connections to it are accepted.
    package func memberStarted(_ name: String, as invocation: UnitInvocation) {
        self.processes.removeAll { $0.name == name }
        self.processes.append((name, invocation))
        self.memberListens(name)
    }

    /// Accepts connections to a member.
    func memberListens(_ name: String) {
        self.down.remove(name)
        self.updateListeners()
    }

    /// Says that a member's process has ended: connections to it are refused until it starts again,
    /// as nobody would listen there.
    package func memberStopped(_ name: String) {
        self.processes.removeAll { $0.name == name }
        self.down.insert(name)
        self.updateListeners()
    }

    /// Lets the proxies of dead members refuse connections, as nobody listens there.
    ///
    /// Not while a fault touches the member: a refusal would travel over the link that is cut, so
    /// the connection is taken and meets its link's fate.
    private func updateListeners() {
        for proxy in self.proxies {
            let end = LinkEnd.member(proxy.member)
            let isDisturbed = self.rules.contains { entry in
                entry.rules.contains { $0.link.source == end || $0.link.target == end }
            }
            let isWanted = !self.isClosed && (isDisturbed || !self.down.contains(proxy.member))
            do { try proxy.listen(isWanted) } catch { self.listenLater() }
            proxy.follow(self.condition(of: Link(from: .clients, to: end)))
        }
    }

    /// The addresses are held, so that to listen fails only when the system lacks descriptors or
    /// memory, which it may have in a while.
    private func listenLater() {
        guard !self.isShortOfMeans else { return }
        self.isShortOfMeans = true
        _ = TimerQueue.shared.make(at: MonotonicClock.now() + Proxy.pause) { [weak self] in
            self?.isShortOfMeans = false
            self?.updateListeners()
        }
    }

    // Connections.

    private func accepted(_ socket: TCPSocket, at proxy: Proxy) {
        // Without its other end it was reset while it waited to be accepted.
        guard let origin = socket.remote, let dialled = socket.local else { return socket.close() }
        self.lastConnection += 1
        let connection = ProxiedConnection(
            id: self.lastConnection,
            socket,
            from: origin,
            at: proxy,
            fabric: self
        )
        self.connections[connection.id] = connection
        self.identify(connection, dialled, proxy.kind)
    }

    /// Lets go of a closed connection, though not before its pumps are done with this turn.
    func forget(_ connection: ProxiedConnection) {
        Task { self.connections[connection.id] = nil }
    }

    /// Proxied connections with at least one open end.
    package func openConnections() -> Int { self.connections.count }

    /// Connections that were refused because nobody could say who dialled them.
    package func refusedConnections() -> Int { self.refusals }

    /// Resets every open connection between the two ends of `link`, whoever dialled; returns how
    /// many there were.
    package func reset(_ link: Link) -> Int {
        let victims = self.connections.values.sorted { $0.id < $1.id }.filter { connection in
            guard let dialler = connection.dialler else { return false }
            let used = Link(from: dialler, to: .member(connection.listener))
            return link.covers(used) || link.covers(used.reversed)
        }
        for connection in victims { connection.reset() }
        return victims.count
    }

    // Links and rules.

    /// The state of a link, which begins with its first use.
    func state(of link: Link) -> LinkState {
        if let state = self.links[link] { return state }
        let state = LinkState(link, random: self.random.split())
        self.links[link] = state
        _ = state.change(to: self.totalCondition(of: link))
        return state
    }

    /// Applies the latency and bandwidth between a cluster's zones, in its namespaces if it has any.
    package func followZones(of cluster: ResolvedCluster, in network: ClusterNetwork?) async throws
    {
        self.standing = [:]
        for one in cluster.members {
            for other in cluster.members {
                self.standing[Link(from: .member(one.name), to: .member(other.name))] =
                    cluster.path(from: one, to: other).map {
                        LinkCondition(
                            latency: ($0.roundTrip ?? .zero).nanoseconds / 2,
                            bytesPerSecond: $0.bytesPerSecond
                        )
                    }
            }
        }
        self.rulesChanged()
        if let network, self.relay == nil { self.relay = PacketRelay(network, fabric: self) }
        try await self.relay?.update()
    }

    /// The links with a latency or a bandwidth limit.
    var delayedLinks: [Link] {
        let rules = self.rules.flatMap(\.rules) + self.standing.map { LinkRule($0, $1) }
        return rules.filter(\.condition.delays).map(\.link)
    }

    /// The longest time for which the conditions between zones hold a packet.
    func standingTransitMax(of link: Link) -> Duration {
        let standing = self.standing[link] ?? .open
        return .nanoseconds(standing.latency + PacketQueue.backlogMax(of: standing))
    }

    private func totalCondition(of link: Link) -> LinkCondition {
        let (faults, standing) = (self.condition(of: link), self.standing[link] ?? .open)
        var total = faults.combined(with: standing)
        total.latency = faults.latency + standing.latency
        return total
    }

    /// The composed condition that faults give one link.
    package func condition(of link: Link) -> LinkCondition {
        var condition = LinkCondition.open
        for rule in self.rules.lazy.flatMap(\.rules) where rule.link.covers(link) {
            condition = condition.combined(with: rule.condition)
        }
        return condition
    }

    /// Puts rules into force under an identifier, in place of those it stood for before.
    ///
    /// Rules of different identifiers compose: the strictest of each aspect wins on each link.
    /// When this returns no byte passes that the rules forbid.
    package func apply(_ rules: [LinkRule], id: String) {
        self.rules.removeAll { $0.id == id }
        self.rules.append((id, rules))
        self.rulesChanged()
    }

    /// Takes the rules of an identifier away and leaves the others in force.
    ///
    /// Bytes that were held are delivered. Connections that lost bytes, whose sender died during a
    /// cut, or that were held for over two minutes are reset instead.
    package func lift(_ id: String) {
        self.rules.removeAll { $0.id == id }
        self.rulesChanged()
    }

    func hasRules(_ id: String) -> Bool { self.rules.contains { $0.id == id } }

    private func rulesChanged() {
        self.updateListeners()
        var changed: [(pump: Pump, old: LinkCondition.Blockage)] = []
        // All links take up their new condition before any pump moves a byte.
        for state in self.orderedLinks {
            let old = state.condition.blockage
            let pumps = state.change(to: self.totalCondition(of: state.link))
            changed.append(contentsOf: pumps.map { ($0, old) })
        }
        for (pump, old) in changed { pump.conditionChanged(from: old) }
    }

    private var orderedLinks: [LinkState] {
        self.links.values.sorted { $0.link.description < $1.link.description }
    }

    /// What a link did so far; nil when nobody used it yet.
    package func counters(of link: Link) -> LinkCounters? { self.links[link]?.counters }

    /// What each link did so far, ordered by name; links nobody used yet are absent.
    package func counters() -> [LinkCounters] { self.orderedLinks.map(\.counters) }

    /// Notes that bytes on a link waited for nobody but the fabric, until now.
    func wasLate(by length: Int64, on link: Link) {
        self.delays.note(length, at: MonotonicClock.now(), of: "link \(link)")
    }

    /// Resets all connections and gives all addresses back.
    package func shutdown() {
        self.isClosed = true
        self.relay?.close()
        self.relay = nil
        for proxy in self.proxies { proxy.end() }
        for connection in self.connections.values { connection.reset() }
    }
}
