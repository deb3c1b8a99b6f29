/// The evidence that settings belong to an etcd server, where no command or image says so.
extension EtcdFlags {
    /// The settings that clients of etcd or Kubernetes distributions have too.
    private static let ambiguous: Set = [
        "cert-file", "key-file", "ca-file", "trusted-ca-file", "client-cert-file",
        "client-key-file",
        "config-file", "data-dir", "debug", "discovery-srv", "enable-pprof", "feature-gates",
        "log-format", "log-level",
    ]
    /// The settings with names that any server might use.
    private static let generic: Set = [
        "auth-token", "auth-token-ttl", "auto-tls", "bcrypt-cost", "cipher-suites",
        "client-cert-auth", "cors",
        "discovery", "enable-log-rotation", "heartbeat-interval", "host-whitelist", "log-output",
        "log-outputs", "logger",
        "max-concurrent-streams", "max-request-bytes", "metrics", "name", "proxy",
        "tls-max-version",
        "tls-min-version", "wal-dir",
    ]
    /// The settings that only etcd has, and that the import neither copies nor replaces.
    private static let uncopied: Set = [
        "discovery-fallback", "force-new-cluster", "listen-client-http-urls", "listen-metrics-urls",
        "log-package-levels", "log-rotation-config-json", "self-signed-cert-validity",
    ]

    /// Whether a setting alone shows that a file is etcd's.
    static func isDistinctive(_ name: String) -> Bool {
        guard !Self.ambiguous.contains(name), !Self.generic.contains(name) else { return false }
        return Self.isTuning(name) || Self.isReplaced(name) || Self.uncopied.contains(name)
    }

    static func isKnown(_ name: String) -> Bool {
        Self.isOfServer(name) || Self.ambiguous.contains(name)
    }

    /// Whether all settings are etcd's, and cannot be those of a client or a distribution.
    static func describeServer(_ names: [String]) -> Bool {
        names.allSatisfy(Self.isKnown) && names.contains(where: Self.isOfServer)
    }

    fileprivate static func isOfServer(_ name: String) -> Bool {
        Self.isDistinctive(name) || Self.generic.contains(name)
    }
}

extension Member {
    /// Whether its settings show that it is an etcd server, and not a client with `ETCD_ENDPOINTS`.
    var hasServerSetting: Bool {
        let flags = self.settings.filter { $0.value.variable == nil }.map(\.key)
        // The prefix of a variable rules out other servers.
        let variables = self.settings.filter { $0.value.variable != nil }.map(\.key)
        return flags.contains(where: EtcdFlags.isDistinctive) || EtcdFlags.describeServer(flags)
            || variables.contains {
                EtcdFlags.isOfServer($0) || EtcdFlags.isTuning($0) || $0 == "data-dir"
            }
    }
}
