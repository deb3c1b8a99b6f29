import Launchers
import GRPCTransport
import Basics
import Chaos
import ClusterModel
import Clusters
import EtcdClient
import Faults
import NIOPosix
import TLS

extension ClusterAdmin {
    /// Renews a member's certificate, and connects with a client that trusts only the new one.
    func rotateCertificate(of member: ResolvedMember) async throws -> ProbeResult {
        let cluster = await self.roster.cluster
        var settings = cluster.clientSettings(for: member) ?? TLSSettings()
        settings.authorities = try ClusterSecrets(cluster).renewCertificate(of: member)
        settings.serverName = member.advertiseClientURL.host
        let pinned = try TLSContext(settings)
        return try await self.retry("rotate the certificate of \(member.name)") {
            if let failure = await self.connectionFailure(to: member, tls: pinned) {
                throw FaultNotReady(failure)
            }
            return .result(member.name, "presents its new certificate")
        }
    }

    /// The reason why a new connection to a member fails; nil if the member answers.
    func connectionFailure(to member: ResolvedMember, tls: TLSContext? = nil) async -> String? {
        let client = self.clients.access.client(
            of: member,
            way: .direct,
            group: .singletonMultiThreadedEventLoopGroup
        ) { ($0.credentials, $0.tls) = (nil, tls ?? $0.tls) }
        defer { Task { await client.shutdown() } }
        do { _ = try await client.status() } catch {
            return error.origin == .server ? nil : error.message
        }
        return nil
    }
}
