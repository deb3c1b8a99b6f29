import EtcdAPI
import EtcdClient
import WorkloadMessages

extension EtcdClient {
    /// Sends a request about a lease, once.
    func perform(_ message: LeaseMessage) async throws(EtcdClientError) -> LeaseReply {
        switch message {
        case .grant(let request): .grant(try await self.leaseGrant(request))
        case .revoke(let request): .revoke(try await self.leaseRevoke(request))
        case .keepAlive(let request): .keepAlive(try await self.leaseKeepAlive(request))
        case .timeToLive(let request): .timeToLive(try await self.leaseTimeToLive(request))
        case .list: .list(try await self.leaseLeases())
        }
    }
}
