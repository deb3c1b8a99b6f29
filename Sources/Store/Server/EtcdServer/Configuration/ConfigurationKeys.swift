/// The keys of a configuration file that are not simply the names of flags.
enum ConfigurationKeys {
    /// The flags that mean nothing in a file.
    static let commandLineOnly: Set = ["config-file", "version"]

    /// The certificates, each with its key.
    static let pairs = ["", "peer-", "peer-client-"].map { ["\($0)cert-file", "\($0)key-file"] }

    /// The place of a flag in a group, as in `socket-options.reuse-port`; nil if it has none.
    static func nestedPlace(of flag: String) -> String? {
        let places = Self.groups.flatMap { group, keys in
            keys.filter { $0.value == flag }.map { "\(group).\($0.key)" }
        }
        // Of a singular and a plural, etcd has the singular.
        return places.min()
    }

    /// Whether a place gives one of etcd's flags where etcd does not look for it.
    static func isStray(_ place: String, for flag: String) -> Bool {
        if let nested = Self.nestedPlace(of: flag) { return place != nested }
        return ["raft-read-timeout", "raft-write-timeout"].contains(flag)
    }

    /// Keys that etcd spells otherwise than their flags.
    static let oddKeys = [
        "experimental-snapshot-catch-up-entries": "experimental-snapshot-catchup-entries"
    ]

    /// The keys inside each nested group, and the flags they stand for.
    static let groups: [String: [String: String]] = [
        "client-transport-security": Self.security(
            prefix: "",
            hostnames: "client-cert-allowed-hostname"
        ),
        "peer-transport-security": Self.security(
            prefix: "peer-",
            hostnames: "peer-cert-allowed-hostname"
        ),
        "socket-options": [
            "reuse-port": "socket-reuse-port", "reuse-address": "socket-reuse-address",
        ],
        "discovery-config": ["token": "discovery-token"],
        "discovery-config.client": [
            "endpoints": "discovery-endpoints",
            "dial-timeout": "discovery-dial-timeout",
            "request-timeout": "discovery-request-timeout",
            "keepalive-time": "discovery-keepalive-time",
            "keepalive-timeout": "discovery-keepalive-timeout",
        ],
        "discovery-config.client.secure": [
            "cert": "discovery-cert",
            "key": "discovery-key",
            "cacert": "discovery-cacert",
            "insecure-transport": "discovery-insecure-transport",
            "insecure-skip-tls-verify": "discovery-insecure-skip-tls-verify",
        ],
        "discovery-config.client.auth": [
            "username": "discovery-user", "password": "discovery-password",
        ],
    ]

    private static func security(prefix: String, hostnames: String) -> [String: String] {
        let names = prefix.isEmpty ? "client-cert-allowed-cn" : "peer-cert-allowed-cn"
        var keys = [
            "allowed-cn": names,
            "allowed-cns": names,
            "cert-file": "\(prefix)cert-file",
            "key-file": "\(prefix)key-file",
            "client-cert-file": "\(prefix)client-cert-file",
            "client-key-file": "\(prefix)client-key-file",
            "client-cert-auth": "\(prefix)client-cert-auth",
            "client-crl-file": prefix.isEmpty ? "client-crl-file" : "\(prefix)crl-file",
            "trusted-ca-file": "\(prefix)trusted-ca-file",
            "auto-tls": "\(prefix)auto-tls",
            "allowed-hostname": hostnames,
            "allowed-hostnames": hostnames,
        ]
        if !prefix.isEmpty {
            keys["skip-client-san-verification"] = "peer-skip-client-san-verification"
        }
        return keys
    }
}
