import Clusters
import Launchers
import Basics
import ClusterModel
import Faults

/// The translation of links between hosts or network namespaces into packet matches.
struct PacketRules {
    let cluster: ResolvedCluster
    /// The routes between hosts, by the dialling member and the host name in the peer URL.
    var routes: [String: [String: [PacketFilter.Route]]] = [:]
    /// The instances of programs that have their own network namespaces.
    var instances: [ResolvedMember] = []

    func member(_ end: LinkEnd) -> ResolvedMember? {
        guard case .member(let name) = end else { return nil }
        return self.cluster[name] ?? self.instances.first { $0.name == name }
    }

    /// Adds the same links of each instance to those of all clients, since instances are clients too.
    func includingInstances(_ links: [Link]) -> [Link] {
        let ends = self.instances.map { LinkEnd.member($0.name) }
        var all = links
        for link in links {
            if link.source == .clients { all += ends.map { Link(from: $0, to: link.target) } }
            if link.target == .clients { all += ends.map { Link(from: link.source, to: $0) } }
        }
        return all
    }

    /// An instance is cut off only from members, and not from the other clients.
    func withoutLinksAmongClients(_ links: [Link]) -> [Link] {
        let clients = self.instances.map { LinkEnd.member($0.name) } + [.clients]
        return links.filter { !clients.contains($0.source) || !clients.contains($0.target) }
    }

    /// The addresses of the connections that a member dials to a peer.
    private func addresses(
        from dialler: ResolvedMember,
        to peer: ResolvedMember
    ) -> [(own: String, peer: String)] {
        let routes = self.routes[dialler.name]?[peer.advertisePeerURL.host] ?? []
        return routes.flatMap { route in
            // Behind address translation, packets arrive at the listening address.
            let listening = peer.listenPeerURL
            let isSameFamily =
                route.source.contains(":")
                ? listening.host.contains(":")
                : listening.host.allSatisfy { $0.isNumber || $0 == "." }
            let isTranslated =
                isSameFamily && !listening.isWildcard
                && !routes.contains { $0.destination == listening.host }
            return ([route.destination] + (isTranslated ? [listening.host] : [])).map {
                (route.source, $0)
            }
        }
    }

    /// The members that dial from the same addresses as this one, including itself.
    private func neighbours(of member: ResolvedMember) -> [ResolvedMember] {
        self.cluster.members.filter {
            $0.remoteHost == member.remoteHost && $0.networkNumber == member.networkNumber
                || $0.advertisePeerURL.host == member.advertisePeerURL.host
        }
    }

    /// The links that packet matches cannot tell from these.
    ///
    /// A packet shows the port of the listening member but only the address of the dialling one, so
    /// members that share a host lose their links together.
    func widened(_ links: [Link]) -> [Link] {
        var widened = links
        for link in links {
            guard let source = self.member(link.source), let target = self.member(link.target)
            else { continue }
            for one in self.neighbours(of: source) {
                for other in self.neighbours(of: target) {
                    let twin = Link(from: .member(one.name), to: .member(other.name))
                    if one.name != other.name, !widened.contains(twin) { widened.append(twin) }
                }
            }
        }
        return widened
    }

    /// The addresses of an end with `links: netns`, the first of which probes use; none for a removed member.
    func addresses(inNamespaceOf end: LinkEnd) -> [String] {
        switch end {
        case .member: self.member(end).map { [$0.host] } ?? []
        case .client(let number): [NamespaceAddress.client(number)]
        case .clients: [ClusterNetwork.hubAddress, ClusterNetwork.clientAddresses]
        }
    }

    /// The receiver drops the packets, because a sender's kernel would tell TCP about the drop.
    private func namespaceMatches(
        for link: Link,
        isOneWay: Bool
    ) -> (member: ResolvedMember?, matches: [PacketMatch])? {
        let matches = self.addresses(inNamespaceOf: link.source).flatMap { source in
            self.addresses(inNamespaceOf: link.target).map { target in
                var match = PacketMatch(isInbound: true, source: source, destination: target)
                match.sparesAcknowledgements = isOneWay
                return match
            }
        }
        return matches.isEmpty ? nil : (self.member(link.target), matches)
    }

    /// The matches for a link, and the member on whose host they belong.
    ///
    /// Either member may have dialled, so a peer link has a match for requests and one for responses.
    func matches(
        for link: Link,
        isOneWay: Bool
    ) -> (member: ResolvedMember?, matches: [PacketMatch])? {
        if self.cluster.links == .netns {
            return self.namespaceMatches(for: link, isOneWay: isOneWay)
        }
        func match(
            _ source: String?,
            _ destination: String?,
            _ url: MemberURL,
            isResponse: Bool
        ) -> PacketMatch {
            var match = PacketMatch(
                isInbound: self.member(link.target) != nil,
                source: source,
                destination: destination,
                port: url.port,
                isSourcePort: isResponse
            )
            match.sparesAcknowledgements = isOneWay
            return match
        }
        func clientAddress(_ member: ResolvedMember) -> String? {
            member.listenClientURL.isWildcard ? nil : member.listenClientURL.host
        }
        switch (self.member(link.source), self.member(link.target)) {
        case (let source?, let target?):
            let requests = self.addresses(from: source, to: target).map {
                match($0.own, $0.peer, target.listenPeerURL, isResponse: false)
            }
            let responses = self.addresses(from: target, to: source).map {
                match($0.peer, $0.own, source.listenPeerURL, isResponse: true)
            }
            return (target, requests + responses)
        case (nil, let target?):
            return (
                target,
                [match(nil, clientAddress(target), target.listenClientURL, isResponse: false)]
            )
        case (let source?, nil):
            return (
                source,
                [match(clientAddress(source), nil, source.listenClientURL, isResponse: true)]
            )
        case (nil, nil): return nil
        }
    }
}
