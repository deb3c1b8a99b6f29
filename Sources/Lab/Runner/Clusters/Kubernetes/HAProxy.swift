package import ClusterModel
import Platform

/// The program behind a control plane's endpoint.
package struct HAProxy {
    package static let remedy =
        "install the package haproxy, run scripts/prepare haproxy, or set kubernetes.endpoint.binary"
    /// A text in each line of its log about the state of an apiserver.
    static let stateMark = "Server apiservers/"

    private let endpoint: ControlPlaneEndpoint
    private let servers: [(name: String, port: Int)]
    /// The path of the file with the client certificate of its check, and the key.
    let credentials: String

    package init?(_ cluster: ResolvedCluster) {
        guard let plane = cluster.kubernetes, let endpoint = plane.endpoint else { return nil }
        self.endpoint = endpoint
        self.credentials = "\(KubernetesSecrets.path(of: cluster))/endpoint.pem"
        self.servers = zip(cluster.apiserverNames, plane.ports).map { ($0, $1) }
    }

    package var path: String { self.endpoint.binary ?? "/usr/sbin/haproxy" }
    var port: Int { self.endpoint.port }

    /// The reason why it cannot run; nil if it can.
    package var obstacle: String? {
        guard let path = self.endpoint.binary else { return "haproxy is not in PATH" }
        guard Executables.find(path) != nil else { return "there is no executable \(path)" }
        let output = (try? BriefCommand.output(of: path, ["-v"])) ?? ""
        // Releases before 2.4 call themselves HA-Proxy.
        return output.contains("HAProxy version")
            ? nil : "\(path) -v does not report HAProxy 2.4 or newer"
    }

    /// The text of `haproxy.cfg`.
    ///
    /// The choice of an apiserver is random, because a round robin can fall into step with the lab's
    /// periodic requests and send all writes to one. The highest weight makes the shares most even.
    package var configuration: String {
        let endpoint = self.endpoint
        var options =
            "weight 256 check inter \(endpoint.intervalMilliseconds)ms"
            + " fall \(endpoint.failureThreshold) rise \(endpoint.successThreshold)"
        var lines: [String] = []
        if let path = endpoint.check.path {
            lines += ["option httpchk GET \(path)", "http-check expect status 200"]
            options += " check-ssl verify none"
            if endpoint.hasClientCertificate == true {
                options += " crt '\(self.credentials.replacing("'", with: #"'\''"#))'"
            }
        }
        if endpoint.closesConnections { options += " on-marked-down shutdown-sessions" }
        lines.append("default-server \(options)")
        lines += self.servers.map { "server \($0.name) 127.0.0.1:\($0.port)" }
        let idleTimeout = endpoint.idleTimeoutMilliseconds.map { "\($0)ms" } ?? "24h"
        return """
            global
                log stdout format iso daemon
                nbthread 1
                maxconn 8000
                no strict-limits
                noreuseport

            listen apiservers
                bind 127.0.0.1:\(endpoint.port)
                mode tcp
                log global
                log-format "connection start=%Ts.%ms server=%s milliseconds=%Tt end=%ts"
                balance random(1)
                retries 1
                option redispatch
                timeout connect 5s
                timeout client \(idleTimeout)
                timeout server \(idleTimeout)
                \(lines.joined(separator: "\n    "))

            """
    }
}
