import Launchers
import Basics
import ClusterModel
import Faults
import Platform

extension ClusterNetwork: PacketNetwork {
    private var rules: PacketRules { PacketRules(cluster: self.cluster) }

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
            let source = try self.place(of: link.source),
            var target = try self.place(of: link.target)?.address
        else { return .refused }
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
    func lostDatagrams(of count: Int, over link: Link) async throws -> Int? {
        guard let source = try self.place(of: link.source),
            let target = try self.place(of: link.target)
        else { return nil }
        return try await LossProbe.lost(of: count, from: source, to: target)
    }

    /// Aborts the connections of links at both ends, and returns the number of sockets.
    ///
    /// Without `CONFIG_INET_DIAG_DESTROY`, `ss -K` aborts none, and the probe reports no effect.
    func reset(_ links: [Link]) async throws -> Int {
        var count = 0
        for link in links {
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

    private func place(of end: LinkEnd) throws -> LossProbe.Place? {
        guard let host = self.rules.addresses(inNamespaceOf: end).first,
            let address = SocketEnd(resolving: host, port: 0)
        else { return nil }
        return (try self.namespace(of: self.rules.member(end)), address)
    }
}
