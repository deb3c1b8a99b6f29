import Launchers
import ClusterModel
import Faults

/// A network whose link faults are nftables rules: several hosts, or the namespaces of one.
protocol PacketNetwork: Sendable {
    var cluster: ResolvedCluster { get async }

    /// The rules at a member, or with nil at the clients.
    func filter(at member: ResolvedMember?) async throws -> PacketFilter

    /// Sends a request over a link: from its source, or from its clients if it has any.
    func request(
        over link: Link,
        of injector: FaultInjector,
        within limit: Duration
    ) async throws -> PacketFilter.Reply
}

extension SystemdHost: PacketNetwork {
    func filter(at member: ResolvedMember?) async throws -> PacketFilter {
        guard let member else { preconditionFailure("only the members' hosts have rules") }
        return try await self.packetFilter(of: member)
    }

    func request(
        over link: Link,
        of injector: FaultInjector,
        within limit: Duration
    ) async throws -> PacketFilter.Reply {
        let ends = [link.source, link.target].compactMap(PacketRules(cluster: self.cluster).member)
        if ends.count == 2 {
            return try await self.packetFilter(of: ends[0]).request(
                to: ends[1].advertisePeerURL,
                within: limit
            )
        }
        guard let name = ends.first?.name, let member = await injector.member(name) else {
            return .refused
        }
        return await injector.fabric.ask(member, limit: limit).reply
    }
}

extension VersionAnswer {
    var reply: PacketFilter.Reply { self.answered ? .answered : self.refused ? .refused : .silent }
}
