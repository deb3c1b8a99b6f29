package import Clusters
import Basics
import ClusterModel

extension ResolvedCluster {
    /// Throws one sentence when the lab cannot launch and watch this cluster from here.
    package func checkIsLaunchable() throws(ClustersError) {
        let operation = "starting cluster \(self.name)"
        for service in self.dependencies ?? [] { _ = try service.located() }
        try self.checkComponentsAreInstalled()
        if self.links == .netns { try NetworkHub.check() }
        if self.usesSystemd { try self.checkIsNoExample() }
        guard !self.launchedMembers.isEmpty else {
            let hosts = self.members.map(\.host).joined(separator: ", ")
            throw ClustersError(
                operation,
                "its members run on \(hosts), not on this machine; use the launcher systemd"
            )
        }
        // What tls: auto makes fits, and is not there yet.
        guard self.tls == nil else { return }
        let closed = self.launchedMembers.first {
            $0.demandsCertificate(.client) && $0.client?.cert == nil
        }
        if let closed {
            throw ClustersError(
                operation,
                "\(closed.name) requires a client certificate; set one for the lab with client:"
                    + " {cert: FILE, key: FILE}",
                exitCode: 64
            )
        }
        _ = try ClusterAccess.contexts(of: self)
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
