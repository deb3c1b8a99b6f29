import Basics
package import ClusterModel

/// The host, ports and settings of a member that `tern add` creates.
extension ResolvedCluster {
    /// The cluster file's entry for a new member of an installed or remote cluster.
    package func describedMember(_ name: String) -> ResolvedMember? {
        self.protectsData ? self.original[name].map(self.joining) : nil
    }

    /// A member that has a port or the directory of a new one.
    package func member(collidingWith new: ResolvedMember) -> ResolvedMember? {
        self.members.first { other in
            let sharesPort = other.listenPorts.contains(where: new.listenPorts.contains)
            let isInside = "\(new.dataDirectory)/".hasPrefix("\(other.dataDirectory)/")
            return other.host == new.host && (sharesPort || isInside)
        }
    }

    /// The member that a new one resembles, and whose host it shares.
    ///
    /// With several hosts, this is the first one of the host with the fewest members.
    package func model(avoiding lostHosts: [String]) -> ResolvedMember {
        if let first = self.serviceMembers?.first { return first }
        guard self.members.contains(where: { !$0.isLocal }) else { return self.members[0] }
        func load(_ member: ResolvedMember) -> Int { self.members.count { $0.host == member.host } }
        let candidates = (self.members + self.original.members).filter {
            !lostHosts.contains($0.host)
        }
        return candidates.min { load($0) < load($1) } ?? self.members[0]
    }

    /// A new member like `model`: on the first four of the reserved ports, or without a reservation on
    /// the next ports that the members of its host leave free.
    package func newMember(
        _ name: String,
        like model: ResolvedMember,
        ports: PortReservation?
    ) -> ResolvedMember {
        var member = self.joining(model).withSharedSettings
        let used = (self.members + self.original.members).filter { $0.host == member.host }
            .flatMap(\.listenPorts)
        let first = ports?.ports.lowerBound ?? (used.max() ?? 0) + 1
        let offset = self.links == .proxy ? 2 : 0
        func moved(_ url: MemberURL, to port: Int) -> MemberURL {
            MemberURL(url.scheme, url.host, port)
        }
        member.name = name
        (member.moreListenClientURLs, member.moreAdvertiseClientURLs) = (nil, nil)
        member.formerPeerURL = nil
        member.dataDirectory = self.dataDirectory(ofNew: name, isLocal: member.isLocal)
        member.advertiseClientURL = moved(member.advertiseClientURL, to: first)
        member.advertisePeerURL = moved(member.advertisePeerURL, to: first + 1)
        member.listenClientURL = moved(member.listenClientURL, to: first + offset)
        member.listenPeerURL = moved(member.listenPeerURL, to: first + offset + 1)
        return member
    }

    /// A copy that joins the cluster.
    ///
    /// An entry of the file gets the store that upgrades have brought.
    private func joining(_ model: ResolvedMember) -> ResolvedMember {
        var member = model
        member.joins = true
        guard !self.members.contains(model), model.store == nil else { return member }
        let peer = self.members.first { $0.store == nil } ?? self.members[0]
        member.store = peer.store
        if member.setting(ResolvedMember.compatibilitySetting) == nil {
            member.environment += peer.environment.filter(\.isSetByUpgrades)
        }
        return member
    }
}

extension ResolvedMember {
    /// Flags that give a path or a port, which two members cannot share.
    private static let unsharedFlags = [
        "wal-dir", "listen-metrics-urls", "listen-client-http-urls", "log-outputs",
    ]

    var listenPorts: [Int] {
        let further = ["listen-metrics-urls", "listen-client-http-urls"].compactMap(self.setting)
            .flatMap { $0.split(separator: ",") }.compactMap { try? MemberURL(parsing: String($0)) }
        let clients = [self.listenClientURL] + (self.moreListenClientURLs ?? [])
        return (clients + [self.listenPeerURL] + further).map(\.port)
    }

    /// The member with only those flags and variables that another member can have too.
    var withSharedSettings: ResolvedMember {
        let variables = Self.unsharedFlags.map(Self.variable(for:))
        var member = self
        member.extraFlags.removeAll { Self.unsharedFlags.contains($0.name) }
        member.environment.removeAll { variables.contains($0.name) }
        return member
    }
}

extension EnvironmentVariable {
    var isSetByUpgrades: Bool {
        self.name == ResolvedMember.variable(for: ResolvedMember.compatibilitySetting)
    }
}
