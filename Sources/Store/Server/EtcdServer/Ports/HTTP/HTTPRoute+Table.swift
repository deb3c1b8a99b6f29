import HTTP
import NIOHTTP1

/// Who answers which path, port by port.
extension HTTPRoute<Member> {
    /// At `--listen-metrics-urls`, and wherever clients are served.
    static let probes: [Self] = [
        Self(.GET, "/metrics") { $2($0.metrics()) },
        Self(.GET, "/health") { $0.checkHealth($1, $2) },
        Self(.GET, "/livez/") { $0.checkLiveness($1, $2) },
        Self(.GET, "/readyz/") { $0.checkReadiness($1, $2) },
    ]

    static let clients =
        Self.probes + [
            Self(.GET, "/version") { $2($0.versionsForClients) },
            Self(.GET, "/debug/vars") { $2($0.variables()) },
        ]

    /// What peers ask besides raft.
    static let peers: [Self] = [
        Self(.GET, "/version") { $2($0.versionsForPeers) },
        Self(.GET, "/members") { PeerAdapter($0, $1, $2).members() },
        Self(.GET, "/members/hashkv") { PeerAdapter($0, $1, $2).hash() },
        Self(.POST, "/members/promote/") { PeerAdapter($0, $1, $2).promote() },
        Self(.POST, "/leases") { PeerAdapter($0, $1, $2).keepAlive() },
        Self(.POST, RenewalBatch.path) { PeerAdapter($0, $1, $2).keepAliveBatch() },
        Self(.POST, "/leases/internal") { PeerAdapter($0, $1, $2).timeToLive() },
        Self(.GET, "/downgrade/enabled") { PeerAdapter($0, $1, $2).downgrade() },
        Self(.GET, SpaceReport.path) { $2($0.spaceReport.response) },
    ]
}
