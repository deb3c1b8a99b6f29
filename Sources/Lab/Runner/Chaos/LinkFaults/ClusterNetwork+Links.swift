import Launchers
import Basics
import ClusterModel
import Clusters
import Faults
import Platform

extension ClusterNetwork: PacketNetwork {
    private var rules: PacketRules { PacketRules(cluster: self.cluster, instances: self.instances) }

    func filter(at member: ResolvedMember?) throws -> PacketFilter {
        try self.packetFilter(of: member)
    }

    func request(
        over link: Link,
        of injector: FaultInjector,
        within limit: Duration
    ) async throws -> PacketFilter.Reply {
        let link = self.rules.member(link.target) == nil ? link.reversed : link
        guard let member = self.rules.member(link.target),
            let source = try self.endpoint(of: link.source),
            var target = try self.endpoint(of: link.target)?.address
        else { return .refused }
        // Silence proves nothing until the handshake and the request have crossed the zones and returned.
        let limit = limit + .nanoseconds(4 * (await injector.fabric.standing[link]?.latency ?? 0))
        guard member.service == nil else {
            return try await ExchangeProbe.reply(
                from: source,
                to: (self.namespace(of: member), target),
                within: limit
            )
        }
        let isPeer = self.rules.member(link.source) != nil
        target.port = (isPeer ? member.advertisePeerURL : member.advertiseClientURL).port
        let tls = await injector.member(member.name)?.tls[isPeer ? .peer : .client]
        return await VersionProbe.ask(
            target,
            from: source.address,
            in: source.namespace,
            tls: tls,
            limit: limit
        ).reply
    }

    /// Sends datagrams over a link and returns the number lost; nil if an end was removed.
    func lostDatagrams(of count: Int, over link: Link, transit: Duration) async throws -> Int? {
        guard let source = try self.endpoint(of: link.source),
            let target = try self.endpoint(of: link.target)
        else { return nil }
        return try await LossProbe.lost(of: count, from: source, to: target, transit: transit)
    }

    /// Nil if an end was removed.
    func transitProbe(over link: Link) throws -> TransitProbe? {
        guard let source = try self.endpoint(of: link.source),
            let target = try self.endpoint(of: link.target)
        else { return nil }
        return TransitProbe(source: source, target: target)
    }

    /// The sum of the shortest transit times of both directions; nil if one carried nothing.
    func roundTrip(over link: Link) async throws -> Duration? {
        var sum = Duration.zero
        for direction in [link, link.reversed] {
            let probe = try self.transitProbe(over: direction)
            guard let time = try await probe?.shortest(of: 10, within: .seconds(1)) else {
                return nil
            }
            sum += time
        }
        return sum
    }

    /// The filters that send the packets of these links to the relay.
    func redirects(for links: [Link]) -> Set<PacketRedirect> {
        var redirects: Set<PacketRedirect> = []
        for link in self.rules.includingInstances(links) {
            let sender = self.rules.member(link.source)?.networkNumber
            for source in self.rules.addresses(inNamespaceOf: link.source) {
                for target in self.rules.addresses(inNamespaceOf: link.target) {
                    redirects.insert(
                        PacketRedirect(sender: sender, source: source, destination: target)
                    )
                }
            }
        }
        return redirects
    }

    /// Aborts the connections of links at both ends, and returns the number of sockets.
    ///
    /// Without `CONFIG_INET_DIAG_DESTROY`, `ss -K` aborts none, and the probe reports no effect.
    func reset(_ links: [Link]) async throws -> Int {
        var count = 0
        for link in self.rules.includingInstances(links) {
            let others = self.rules.addresses(inNamespaceOf: link.target)
            guard let member = self.rules.member(link.source), !others.isEmpty else { continue }
            let peers = others.map { "dst \($0)" }.joined(separator: " or ")
            let sockets = try await self.namespace(of: member).shell.run(
                "ss -KHtn state connected exclude time-wait 'src \(member.host) and ( \(peers) )'",
                for: "resetting the connections of \(member.name)"
            )
            count += sockets.split(separator: "\n").count
        }
        return count
    }

    private func endpoint(of end: LinkEnd) throws -> LossProbe.Endpoint? {
        guard let host = self.rules.addresses(inNamespaceOf: end).first,
            let address = IPSocketAddress(resolving: host, port: 0)
        else { return nil }
        return (try self.namespace(of: self.rules.member(end)), address)
    }
}
