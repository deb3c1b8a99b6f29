import PKI
import Basics
package import ClusterModel
import Platform
package import TLS

/// The certificates and the kubeconfig of a control plane, with a CA of their own as in kubeadm.
package struct KubernetesSecrets {
    let path: String
    private let contexts: [(name: String, port: Int)]
    private let balancer: HAProxy?

    package init?(_ cluster: ResolvedCluster) {
        guard let plane = cluster.kubernetes else { return nil }
        self.path = Self.path(of: cluster)
        self.balancer = HAProxy(cluster)
        let endpoints =
            plane.endpoint.map { [(name: ControlPlaneEndpoint.name, port: $0.port)] } ?? []
        self.contexts =
            endpoints + zip(cluster.apiserverNames, plane.ports).map { (name: $0, port: $1) }
    }

    static func path(of cluster: ResolvedCluster) -> String {
        "\(ClusterSecrets(cluster).path)/kubernetes"
    }

    /// It has a context for the endpoint and for each apiserver, and selects the first.
    package var kubeconfig: String { "\(self.path)/kubeconfig" }

    var balancerConfiguration: String { "\(self.path)/haproxy.cfg" }

    /// The TLS settings of the administrator.
    package var client: TLSSettings {
        var settings = TLSSettings(authorities: self.pair("ca").certificate)
        settings.pair = self.pair("admin")
        return settings
    }

    package func pair(_ name: String) -> TLSSettings.Pair {
        .init(certificate: "\(self.path)/\(name).crt", key: "\(self.path)/\(name).key")
    }

    /// Makes the files that are missing, and writes the kubeconfig and HAProxy's configuration.
    func prepare() throws {
        try Files.makeDirectories(self.path)
        let wanted: [(String, Issuance.Usage?)] = [
            ("ca", nil), ("apiserver", .server), ("service-account", .server), ("admin", .client),
            ("endpoint", .client),
        ]
        for (name, usage) in wanted where !Files.exists(self.pair(name).certificate) {
            var issuance = Issuance(
                commonName: "tern-\(name)",
                hosts: usage == .server ? PKIDirectory.loopback : [],
                usage: usage,
                days: 3_650
            )
            if name == "admin" { issuance.organization = "system:masters" }
            let made = try issuance.issue(by: usage == nil ? nil : Authority(self.pair("ca")))
            try Files.writeAtomically(made.key, to: self.pair(name).key, mode: 0o600)
            try Files.writeAtomically(made.certificate, to: self.pair(name).certificate)
        }
        if let balancer = self.balancer {
            let pair = self.pair("endpoint")
            let credentials = try Files.read(pair.certificate) + Files.read(pair.key)
            try Files.writeAtomically(credentials, to: balancer.credentials, mode: 0o600)
            try Files.writeAtomically(balancer.configuration.utf8, to: self.balancerConfiguration)
        }
        var lines = [
            "apiVersion: v1", "kind: Config", "current-context: \(self.contexts[0].name)",
            "users: [{name: admin, user: {client-certificate: admin.crt, client-key: admin.key}}]",
            "clusters:",
        ]
        lines += self.contexts.map {
            "- {name: \($0.name), cluster: {server: 'https://127.0.0.1:\($0.port)', certificate-authority: ca.crt}}"
        }
        lines +=
            ["contexts:"]
            + self.contexts.map {
                "- {name: \($0.name), context: {cluster: \($0.name), user: admin}}"
            }
        try Files.writeAtomically(
            (lines.joined(separator: "\n") + "\n").utf8,
            to: self.kubeconfig,
            mode: 0o600
        )
    }
}
