import ClusterModel
import Clusters

/// The flags of etcd that the import has to tell apart; any other is dropped.
enum EtcdFlags {
    /// The flags whose values etcd's YAML gives in nanoseconds.
    private static let durations: Set<Substring> = [
        "backend-batch-interval", "compact-hash-check-time", "compaction-sleep-interval",
        "corrupt-check-time", "downgrade-check-time",
        "grpc-keepalive-interval", "grpc-keepalive-min-time", "grpc-keepalive-timeout",
        "raft-read-timeout", "raft-write-timeout",
        "warning-apply-duration", "warning-unary-request-duration",
        "watch-progress-notify-interval",
    ]
    private static let tuning = Self.durations.union([
        "auth-token-ttl", "auto-compaction-mode", "auto-compaction-retention",
        "backend-batch-limit", "backend-bbolt-freelist-type",
        "bcrypt-cost", "bootstrap-defrag-threshold-megabytes", "cipher-suites",
        "compaction-batch-limit", "election-timeout", "enable-grpc-gateway",
        "enable-v2", "feature-gates", "heartbeat-interval", "initial-election-tick-advance",
        "max-concurrent-streams", "max-learners",
        "max-request-bytes", "max-snapshots", "max-txn-ops", "max-wals", "metrics", "pre-vote",
        "quota-backend-bytes",
        "snapshot-catchup-entries", "snapshot-count", "strict-reconfig-check", "tls-max-version",
        "tls-min-version", "unsafe-no-fsync",
    ])
    /// The flags that take no value from the next word.
    private static let switches: Set<Substring> = [
        "auto-tls", "peer-auto-tls", "client-cert-auth", "peer-client-cert-auth", "debug",
        "enable-v2",
        "enable-pprof", "enable-grpc-gateway", "enable-log-rotation", "enable-distributed-tracing",
        "force-new-cluster", "initial-election-tick-advance", "memory-mlock", "pre-vote",
        "peer-skip-client-san-verification", "socket-reuse-address", "socket-reuse-port",
        "strict-reconfig-check", "unsafe-no-fsync", "discovery-insecure-transport",
        "discovery-insecure-skip-tls-verify", "version", "help",
    ]
    /// The tuning flags that some release lacks, so that it ignores their variables but refuses the flags.
    static let unsteady: Set = ["enable-v2", "max-snapshots", "feature-gates"]

    private static func stem(_ name: String) -> Substring { name.trimmingPrefix("experimental-") }

    static func isTuning(_ name: String) -> Bool {
        Self.tuning.contains(Self.stem(name)) || ReleaseTable.gates[name] != nil
    }
    static func isDuration(_ name: String) -> Bool { Self.durations.contains(Self.stem(name)) }
    static func isSwitch(_ name: String) -> Bool {
        Self.switches.contains(Self.stem(name)) || ReleaseTable.gates[name] != nil
    }

    /// Whether the lab gives the copy its own value: a name, an address, a directory or a certificate.
    static func isReplaced(_ name: String) -> Bool {
        ClusterSpec.automaticFlags.contains(name)
            || ClusterSpec.derivedFlags.contains { $0.flag == name }
    }

    /// Whether a word is a flag by which an etcd command can be recognised.
    static func isCommon(_ word: String) -> Bool {
        guard let name = word.prefixMatch(of: /--?([a-z][\w-]*)/).map({ String($0.1) }) else {
            return false
        }
        return Self.isTuning(name) || Self.isReplaced(name) || name == "config-file"
    }
}
