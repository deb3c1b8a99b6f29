import Basics
import ClusterModel
import Clusters
import EtcdClient
import HTTP
import NIOCore
import NIOPosix
import Platform

extension Container.Probe {
    /// Checks a member once, past the link faults, as a kubelet on its own node would.
    func passes(on name: String, _ access: ClusterAccess) async -> Bool {
        guard let member = access.cluster[name] else { return false }
        let metrics = self.port == .metrics ? access.cluster.probedMetricsURL(of: member) : nil
        let url = metrics ?? member.directClientURL
        let group = MultiThreadedEventLoopGroup.singleton
        let timeout = TimeAmount.nanoseconds(self.timeout.nanoseconds)
        switch self.check {
        case Self.connect:
            let channel = try? await ClientBootstrap(group: group).connectTimeout(timeout)
                .connect(host: url.host, port: url.port).get()
            channel?.close(promise: nil)
            return channel != nil
        case Self.read:
            let client = access.client(of: member, way: .direct, group: group) {
                $0.timeout = self.timeout
            }
            let revision = try? await ClusterAdmin.read(through: client)
            await client.shutdown()
            return revision != nil
        default:
            let response = try? await HTTPClient.get(
                url,
                path: self.path(for: access.cluster.store(of: member)),
                tls: metrics == nil ? access.tls(of: member, at: .client) : nil,
                timeout: timeout,
                on: group.any()
            ).get()
            return response.map { (200..<400).contains($0.status) } ?? false
        }
    }

    /// The path of the check, or its equivalent on a release from before etcd 3.5.11.
    ///
    /// Those lack `/livez` and `/readyz`, and the `/health` of the oldest always needs a quorum.
    private func path(for store: MemberStore) -> String {
        guard store.kind.has(.etcdRelease), let release = EtcdRelease(store.version),
            (release.minor, release.patch ?? 0) < (5, 11)
        else { return self.check }
        if self.check.contains(/^\/livez|serializable=true/) {
            // Both listeners have this path, and it needs no quorum.
            return "/metrics"
        }
        return self.check.hasPrefix("/readyz") ? "/health" : self.check
    }
}
