/// The load balancer in front of the apiservers, as in kubeadm's `--control-plane-endpoint`.
///
/// The defaults of its timing are HAProxy's.
package struct ControlPlaneEndpoint: Codable, Hashable, Sendable {
    package enum Check: String, Codable, Sendable, CaseIterable {
        case tcp, livez, healthz, readyz

        /// The path of its request; nil if it only connects.
        package var path: String? { self == .tcp ? nil : "/\(self.rawValue)" }

        package var text: String { self.path ?? "TCP" }
    }

    /// Its name as a service, and as the `member` of a request in a history.
    package static let name = "endpoint"

    package var check = Check.readyz
    /// The time between two checks, which is also the timeout of each.
    package var intervalMilliseconds = 2_000
    package var failureThreshold = 3
    package var successThreshold = 2
    /// Whether it closes the connections to an apiserver that it takes out.
    package var closesConnections = false
    /// True if its check presents a client certificate; otherwise nil.
    package var hasClientCertificate: Bool?
    /// The time after which it closes a silent connection, if the file gives one.
    package var idleTimeoutMilliseconds: Int?
    /// The path of HAProxy; nil if it was not found.
    package var binary: String?
    /// Its own port, once it is resolved.
    package var port = 0
    /// The ports on which the apiservers listen, behind the lab's proxies on `ControlPlane.ports`.
    package var listenPorts: [Int] = []

    package init() {}

    /// The longest time until it takes out an apiserver that fails every check, in nanoseconds.
    package var removalTimeMax: Int64 { self.timeMax(ofChecks: self.failureThreshold) }

    /// The longest time until it takes back one that passes every check.
    package var returnTimeMax: Int64 { self.timeMax(ofChecks: self.successThreshold) }

    private func timeMax(ofChecks count: Int) -> Int64 {
        Int64(count * 2 * self.intervalMilliseconds) * 1_000_000
    }
}

extension ResolvedCluster {
    /// The apiservers whose clients pass through a proxy of the lab.
    package var proxiedAPIServers: [String] {
        self.kubernetes?.endpoint == nil ? [] : self.apiserverNames
    }
}
