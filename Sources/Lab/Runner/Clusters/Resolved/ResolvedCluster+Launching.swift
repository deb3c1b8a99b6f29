extension ResolvedCluster {
    /// Throws one sentence when the lab cannot launch and watch this cluster from here.
    package func checkIsLaunchable() throws(ClustersError) {
        let operation = "starting cluster \(self.name)"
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
}
