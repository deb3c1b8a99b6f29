package import ClusterModel
import Clusters
package import Faults
import LabPlatform
import TLS

/// The proxies between the apiservers and all their clients, including the endpoint.
///
/// A TCP check must see the truth through them. So a proxy listens only while its apiserver does,
/// and drops handshakes while its link is cut.
package struct APIServerLinks: Sendable {
    let fabric: LinkFabric
    private let servers: [FabricMember]

    /// Nil for a cluster without an endpoint.
    package init?(_ cluster: ResolvedCluster) async throws {
        guard let plane = cluster.kubernetes, let endpoint = plane.endpoint,
            let secrets = KubernetesSecrets(cluster)
        else { return nil }
        let tls = try TLSContext(secrets.client)
        self.servers = cluster.apiserverNames.enumerated().map { index, name in
            var side = ProxiedSide(
                listen: LinkAddress(host: "127.0.0.1", port: plane.ports[index]),
                target: LinkAddress(host: "127.0.0.1", port: endpoint.listenPorts[index])
            )
            side.dropsHandshakes = true
            var server = FabricMember(name: name, serves: side.target, peer: nil, client: side)
            server.tls[.client] = tls
            return server
        }
        self.fabric = try await LinkFabric.start(members: self.servers, seed: 0)
    }

    var names: [String] { self.servers.map(\.name) }

    /// The times for which bytes waited for nothing but these proxies.
    package var delays: [LabDelay] {
        get async { await self.fabric.delays.delays }
    }

    /// Opens and closes each proxy with its apiserver's port, until the task is cancelled.
    ///
    /// The process says too little: it listens late in its start, and stops early in its shutdown.
    package func followListeners() async {
        var known: [String: Bool] = [:]
        repeat {
            for server in self.servers {
                guard let listens = try? SocketTable.hasListener(onPort: server.serves.port),
                    listens != known[server.name]
                else { continue }
                known[server.name] = listens
                if listens {
                    await self.fabric.memberListens(server.name)
                } else {
                    await self.fabric.memberStopped(server.name)
                }
            }
        } while (try? await Task.sleep(for: .milliseconds(50))) != nil
    }

    /// Connects to a proxy, which must ignore the attempt during a fault and only then.
    func probe(_ server: String, _ phase: ProbeResult.Phase) async -> ProbeResult {
        let link = Link(from: .clients, to: .member(server))
        let name = "link \(link)"
        if phase != .during, await !self.fabric.condition(of: link).isOpen {
            return ProbeResult(phase: phase, name: name, preventedBy: "another fault interferes")
        }
        let limit = Duration.milliseconds(phase == .during ? 100 : 1_000)
        guard let answer = await self.fabric.probe(from: .clients, to: server, limit: limit) else {
            return ProbeResult(phase: phase, name: name, passed: false, detail: "it has no proxy")
        }
        // The apiserver itself may be down or frozen.
        let isSilent = !answer.answered && !answer.refused && answer.traffic == ConnectionTraffic()
        return ProbeResult(
            phase: phase,
            name: name,
            passed: isSilent == (phase == .during),
            detail: "an attempt to connect got \(isSilent ? "no" : "an") answer"
        )
    }
}
