import ClusterModel

/// The flags of the Kubernetes components that the import has to tell apart; any other is dropped.
extension RealControlPlane.Component {
    /// The flags whose values are copied; none of them has an address, a path or a secret.
    var tuningFlags: Set<String> {
        switch self {
        case .apiserver:
            [
                "anonymous-auth", "delete-collection-workers", "enable-priority-and-fairness",
                "etcd-compaction-interval", "etcd-count-metric-poll-period",
                "etcd-db-metric-poll-interval", "etcd-healthcheck-timeout",
                "etcd-readycheck-timeout", "event-ttl", "goaway-chance",
                "http2-max-streams-per-connection", "lease-reuse-duration-seconds",
                "livez-grace-period", "max-mutating-requests-inflight", "max-requests-inflight",
                "min-request-timeout", "request-timeout", "shutdown-delay-duration",
                "shutdown-send-retry-after", "shutdown-watch-termination-grace-period",
                "watch-cache", "watch-cache-sizes",
            ]
        case .controllerManager:
            [
                "kube-api-burst", "kube-api-qps", "leader-elect", "leader-elect-lease-duration",
                "leader-elect-renew-deadline", "leader-elect-retry-period", "min-resync-period",
            ]
        }
    }

    /// The addresses and certificates for which the lab has its own.
    static let replacedFlags: Set = [
        "advertise-address", "bind-address", "client-ca-file", "etcd-cafile", "etcd-certfile",
        "etcd-keyfile", "etcd-servers", "kubeconfig", "root-ca-file", "secure-port",
        "service-account-issuer", "service-account-key-file", "service-account-private-key-file",
        "service-account-signing-key-file", "service-cluster-ip-range", "tls-cert-file",
        "tls-private-key-file",
    ]
}
