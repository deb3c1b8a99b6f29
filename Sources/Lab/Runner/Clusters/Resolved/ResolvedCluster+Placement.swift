package import Basics
package import ClusterModel

/// The ports, addresses and directories that depend on this machine.
extension ResolvedCluster {
    /// Flags that give a path or a port, which two members cannot share.
    private static let unsharedFlags = [
        "wal-dir", "listen-metrics-urls", "listen-client-http-urls", "log-outputs",
    ]

    /// A new member like `model`: on the first four of the reserved ports, or without a reservation on
    /// the next ports that the members of its host leave free.
    package func newMember(
        _ name: String,
        isLearner: Bool,
        ports: PortReservation?
    ) -> ResolvedMember {
        var member = self.model
        let used = (self.members + self.original.members).filter { $0.host == member.host }
            .flatMap { [$0.listenClientURL.port, $0.listenPeerURL.port] }
        let first = ports?.ports.lowerBound ?? (used.max() ?? 0) + 1
        let offset = self.links == .proxy ? 2 : 0
        func moved(_ url: MemberURL, to port: Int) -> MemberURL {
            MemberURL(url.scheme, url.host, port)
        }
        member.name = name
        member.dataDirectory = self.dataDirectory(ofNew: name, isLocal: member.isLocal)
        member.advertiseClientURL = moved(member.advertiseClientURL, to: first)
        member.advertisePeerURL = moved(member.advertisePeerURL, to: first + 1)
        member.listenClientURL = moved(member.listenClientURL, to: first + offset)
        member.listenPeerURL = moved(member.listenPeerURL, to: first + offset + 1)
        member.extraFlags.removeAll { Self.unsharedFlags.contains($0.name) }
        let variables = Self.unsharedFlags.map(ResolvedMember.variable(for:))
        member.environment.removeAll { variables.contains($0.name) }
        member.joins = true
        member.isLearner = isLearner ? true : nil
        return member
    }

    /// A member's separate WAL directory; nil when its WAL is in its data directory.
    package func walDirectory(of member: ResolvedMember) -> String? {
        let start = StoragePlan.directory(of: member, in: self)
        return member.setting("wal-dir").map { StoreBinary.absolute($0, in: start) }
    }

    /// A member's data directory and separate WAL directory.
    package func storage(of member: ResolvedMember) -> [String] {
        [member.dataDirectory, self.walDirectory(of: member)].compactMap(\.self)
    }

    /// The data and WAL directories of the members of this machine.
    package var localStorage: [String] { self.localMembers.flatMap(self.storage(of:)) }

    /// The place where a restore prepares a directory before it replaces the one at `path`.
    package static func staged(_ path: String) -> String { "\(path)+tern-staged" }

    /// The directories that `tern down -v` deletes on a member's host, if that is another machine.
    package func remotePaths(of member: ResolvedMember) -> [String] {
        guard !member.isLocal, member.unit == nil else { return [] }
        let data = self.storage(of: member)
        return data + data.map(Self.staged) + [self.hostDirectory]
    }

}

extension ResolvedMember {
    /// The URL at which the lab reaches its process, past the link faults of this machine.
    package var directClientURL: MemberURL {
        if let address = self.networkNumber.map(NamespaceAddress.management) {
            return MemberURL(self.listenClientURL.scheme, address, self.listenClientURL.port)
        }
        return self.isLocal ? self.listenClientURL : self.advertiseClientURL
    }

}
