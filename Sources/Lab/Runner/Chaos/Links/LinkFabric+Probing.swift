package import Faults
import Platform

package struct ConnectionTraffic: Hashable, Sendable {
    /// Bytes handed to the listener.
    package var forth = 0
    /// Bytes handed to the dialler.
    package var back = 0
    /// Bytes of either direction that had to wait for a cut to end.
    package var held = 0
    /// Bytes of either direction that were lost.
    package var swallowed = 0
}

extension LinkFabric {
    /// Where a member's proxy of that kind listens; nil when there is none.
    package func address(of member: String, _ kind: ProxyKind) -> LinkAddress? {
        self.proxy(of: member, kind).map {
            LinkAddress(host: $0.address.hostText, port: $0.address.port)
        }
    }

    private func proxy(of member: String, _ kind: ProxyKind) -> Proxy? {
        self.proxies.first { $0.member == member && $0.kind == kind }
    }

    /// Asks a member for its version over the link from `end`, as that end's own request would go:
    /// through the same proxy, under the same rules.
    ///
    /// - Parameters:
    ///   - end: As whom to ask.
    ///   - member: Whom to ask.
    ///   - padding: Further bytes in the request, to measure a rate.
    ///   - limit: How long to wait for the answer.
    /// - Returns: What came of it; nil when `member` has no proxy that `end` dials.
    package func probe(
        from end: LinkEnd,
        to member: String,
        padding: Int = 0,
        limit: Duration
    ) async -> VersionAnswer? {
        let kind: ProxyKind = if case .member = end { .peer } else { .client }
        guard let proxy = self.proxy(of: member, kind) else { return nil }
        // Silence proves nothing until a round trip between the zones has passed.
        let limit =
            limit
            + .nanoseconds(2 * (self.standing[Link(from: end, to: .member(member))]?.latency ?? 0))
        var port = 0
        defer { self.probes[port] = nil }
        return await VersionProbe.ask(proxy.address, tls: proxy.tls, padding: padding, limit: limit)
        {
            port = $0
            self.probes[port] = (end, nil)
        } traffic: {
            self.probes[port]?.connection?.traffic ?? ConnectionTraffic()
        }
    }

    /// The network's part of the shortest of ten round trips between two members; nil if none was answered.
    ///
    /// The member's own time, such as that of a TLS handshake, is measured past the proxy and subtracted.
    package func roundTrip(from one: String, to other: String) async -> Duration? {
        if let network = self.relay?.network {
            return try? await network.roundTrip(over: Link(from: .member(one), to: .member(other)))
        }
        guard let proxy = self.proxy(of: other, .peer) else { return nil }
        var (trips, direct) = ([Duration](), [Duration]())
        for _ in 0..<10 {
            if let answer = await self.probe(from: .member(one), to: other, limit: .seconds(1)),
                answer.answered
            {
                trips.append(answer.elapsed)
            }
            let answer = await VersionProbe.ask(proxy.target, tls: proxy.tls, limit: .seconds(1))
            if answer.answered { direct.append(answer.elapsed) }
        }
        return trips.min().map { max(.zero, $0 - (direct.min() ?? .zero)) }
    }

    /// Asks a member for its version directly, past every proxy.
    package func ask(_ member: FabricMember, limit: Duration) async -> VersionAnswer {
        let address = member.serves
        guard let target = IPSocketAddress(resolving: address.host, port: address.port) else {
            return VersionAnswer()
        }
        let anyAddress = IPSocketAddress(host: target.host.map { _ in 0 }, port: 0)
        return await VersionProbe.ask(
            target,
            from: anyAddress,
            tls: member.tls[.client],
            limit: limit
        )
    }

    /// As whom a connection is meant that was dialled by a probe; nil for everybody else's.
    ///
    /// A client on 127.1.0.N may by chance have the same port as a probe on 127.0.0.1.
    func probe(at end: IPSocketAddress) -> LinkEnd? {
        end.isProbeHost ? self.probes[end.port]?.end : nil
    }
}

extension IPSocketAddress {
    /// Where probes of `target` dial from.
    static func loopback(like target: IPSocketAddress) -> IPSocketAddress {
        let host = target.isIPv4 ? [127, 0, 0, 1] : [UInt8](repeating: 0, count: 15) + [1]
        return IPSocketAddress(host: host, port: 0)
    }

    var isProbeHost: Bool { self.host == Self.loopback(like: self).host }
}
