import Basics
import Clusters
import Faults

/// The translation of links between hosts or network namespaces into packet matches.
struct PacketRules {
    let cluster: ResolvedCluster

    func member(_ end: LinkEnd) -> ResolvedMember? {
        if case .member(let name) = end { self.cluster[name] } else { nil }
    }

    /// A member's address in its peers' packets.
    private func address(_ member: ResolvedMember) -> String {
        let own = member.listenPeerURL
        return own.isWildcard ? member.advertisePeerURL.host : own.host
    }

    /// The links that packet matches cannot tell from these.
    ///
    /// A packet shows the port of the listening member but only the address of the dialling one, so
    /// members that share an address lose their links together.
    func widened(_ links: [Link]) -> [Link] {
        var widened = links
        for link in links {
            guard let source = self.member(link.source), let target = self.member(link.target)
            else { continue }
            for one in self.cluster.members where self.address(one) == self.address(source) {
                for other in self.cluster.members where self.address(other) == self.address(target)
                {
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
        case .member(let name): self.cluster[name].map { [$0.host] } ?? []
        case .client(let number): [ClusterNetwork.address(ofClient: number)]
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
                isInbound: destination != nil,
                source: source,
                destination: destination,
                port: url.port,
                isSourcePort: isResponse
            )
            match.sparesAcknowledgements = isOneWay
            return match
        }
        func clientAddress(_ member: ResolvedMember) -> String {
            (member.listenClientURL.isWildcard ? member.advertiseClientURL : member.listenClientURL)
                .host
        }
        switch (self.member(link.source), self.member(link.target)) {
        case (let source?, let target?):
            let (from, to) = (self.address(source), self.address(target))
            return (
                target,
                [
                    match(from, to, target.listenPeerURL, isResponse: false),
                    match(from, to, source.listenPeerURL, isResponse: true),
                ]
            )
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
