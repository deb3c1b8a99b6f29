package import Basics

/// The program that starts and stops a cluster's members.
package enum Launcher: String, Codable, Sendable, CaseIterable {
    /// The lab itself, following the rendered units.
    case process
    /// The user's systemd manager on this machine.
    case systemdUser = "systemd-user"
    /// The system manager of each member's host.
    case systemd
}

extension ResolvedMember {
    /// The ssh destination of its host; nil for this machine.
    package var remoteHost: String? { self.isLocal ? nil : self.host }

    /// The URL at which the lab reaches its process, past the link faults of this machine.
    package var directClientURL: MemberURL {
        if let address = self.networkNumber.map(ClusterNetwork.managementAddress(ofMember:)) {
            return MemberURL(self.listenClientURL.scheme, address, self.listenClientURL.port)
        }
        return self.isLocal ? self.listenClientURL : self.advertiseClientURL
    }
}

/// The names and places that a cluster has on its hosts.
extension ResolvedCluster {
    package var usesSystemd: Bool { self.launcher != nil }

    /// The members that the lab starts.
    ///
    /// Without systemd, these are the members of this machine.
    package var launchedMembers: [ResolvedMember] {
        self.usesSystemd ? self.members : self.localMembers
    }

    /// Whether the members are run by units that the lab did not render.
    package var hasForeignUnits: Bool { self.members.contains { $0.unit != nil } }

    /// Whether the data may matter to others: the cluster is installed, or stays on other hosts.
    package var protectsData: Bool {
        self.usesSystemd && self.runID == nil
            && (self.isInstalled == true || self.members.contains { !$0.isLocal })
    }

    /// Whether link faults are nftables rules on the hosts.
    package var filtersPackets: Bool { self.usesSystemd && self.members.contains { !$0.isLocal } }

    /// Its name on the hosts, where a run's temporary cluster must not meet another of the same file.
    var instanceName: String { self.runID.map { "\(self.name)-run\($0)" } ?? self.name }

    var unitPrefix: String { "tern-\(self.instanceName)" }
    package var targetName: String { "\(self.unitPrefix).target" }
    /// A dash nests slices, so a run's slice omits the cluster's name and leaves no parent behind.
    var sliceName: String { self.runID.map { "tern-run\($0).slice" } ?? "\(self.unitPrefix).slice" }

    package func unitName(of member: ResolvedMember) -> String {
        member.unit ?? "\(self.unitPrefix)-\(member.name).service"
    }

    /// The directory on other hosts for certificates, copied binaries, and data that has no other place.
    var hostDirectory: String { "/var/lib/tern-lab/\(self.instanceName)" }

    /// The directories that `tern down -v` deletes on a member's host, if that is another machine.
    package func remotePaths(of member: ResolvedMember) -> [String] {
        guard !member.isLocal, member.unit == nil else { return [] }
        let data = self.storage(of: member)
        return data + data.map(Self.staged) + [self.hostDirectory]
    }

    /// The data directory of a member that the cluster file does not place.
    package func dataDirectory(ofNew name: String, isLocal: Bool) -> String {
        "\(isLocal ? self.stateDirectory : self.hostDirectory)/data/\(name)"
    }

    /// The path of a member's program on its host.
    func executable(of member: ResolvedMember) -> String {
        let store = self.store(of: member)
        guard self.copiesBinary == true, !member.isLocal else { return store.binary }
        return "\(self.hostDirectory)/bin/\(member.name)/\(store.kind == .etcd ? "etcd" : "ternd")"
    }

    /// The path on a member's host of a file that `tls: auto` generates.
    func path(ofSecret file: String, for member: ResolvedMember) -> String {
        member.isLocal ? file : "\(self.hostDirectory)/pki/\(file.split(separator: "/").last ?? "")"
    }

    /// Throws if a member of another host has an address that is reserved for documentation (RFC 5737, RFC 3849).
    func checkIsNoExample() throws(ClustersError) {
        let reserved = ["192.0.2.", "198.51.100.", "203.0.113.", "2001:db8:"]
        for member in self.members where !member.isLocal {
            let hosts = [member.host, member.advertisePeerURL.host, member.advertiseClientURL.host]
            guard
                let address = hosts.first(where: {
                    reserved.contains(where: $0.lowercased().hasPrefix)
                })
            else { continue }
            throw ClustersError(
                "cluster \(self.name)",
                "\(member.name) has the example address \(address); copy the file and enter your own hosts",
                exitCode: 64
            )
        }
    }
}

extension SystemdSettings {
    /// The account of the members, as `chown` takes it; nil for the manager's own.
    package var owner: String? { self.user.map { "\($0):\(self.group ?? "")" } }
}
