import DataDirectories
import NIOCore
import PeerTransport

extension MemberStart {
    /// This start with an initial cluster that has this member: as it is written, or as it is discovered.
    func withInitialCluster() throws -> MemberStart {
        var found = self.configuration
        switch found.discovery {
        case nil:
            try found.checkInitialCluster()
            return self
        case .records(let domain, let suffix):
            found.initialCluster = try RecordDiscovery(configuration: found, logger: self.logger)
                .cluster(domain: domain, suffix: suffix)
        case .service(let service):
            found.initialCluster = try self.register(
                at: try V3Registry(service, self.loop),
                service.token
            )
            found.clusterToken = service.token
        case .v2(let url, let token):
            found.initialCluster = try self.register(at: V2Registry(url, self.loop), token)
            found.clusterToken = token
        }
        self.logger.info("discovered", .text("initial-cluster", found.initialCluster.text))
        return MemberStart(
            configuration: found,
            logger: self.logger,
            loop: self.loop,
            listener: self.listener
        )
    }

    private func register(at registry: any Registry, _ token: String) throws -> InitialCluster {
        guard self.configuration.clusterState == .new else {
            throw ProgramError(
                "discovery can only bootstrap a new cluster; to join one, use the "
                    + "--initial-cluster that member add prints"
            )
        }
        // Until now the initial cluster is this member alone; one that will not do takes nobody's place.
        try self.configuration.checkInitialCluster()
        // Those who have found everybody ask, and are not to wait for this one.
        self.listener.turnAway()
        ServiceStatus.tell(["STATUS=waiting for other members to register"])
        let own = self.configuration.initialCluster
        let discovery = ServiceDiscovery(
            registry: registry,
            token: token,
            own: own,
            logger: self.logger
        )
        return try self.loop.makeFutureWithTask { try await discovery.cluster() }.wait()
    }
}
