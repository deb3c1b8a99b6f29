package import ClusterModel

/// etcd 3.6 gave its experimental flags new names, and 3.7 removed the old ones. `ternd` accepts both.
extension MemberStore {
    /// The flags that only lost their prefix.
    private static let graduated: Set<String> = [
        "bootstrap-defrag-threshold-megabytes", "compact-hash-check-time", "compaction-batch-limit",
        "compaction-sleep-interval", "corrupt-check-time", "distributed-tracing-address",
        "distributed-tracing-instance-id", "distributed-tracing-sampling-rate",
        "distributed-tracing-service-name", "downgrade-check-time", "enable-distributed-tracing",
        "memory-mlock", "peer-skip-client-san-verification", "snapshot-catchup-entries",
        "warning-apply-duration", "warning-unary-request-duration",
        "watch-progress-notify-interval",
    ]

    /// The flags that became feature gates.
    package static let gates = [
        "experimental-compact-hash-check-enabled": "CompactHashCheck",
        "experimental-enable-lease-checkpoint": "LeaseCheckpoint",
        "experimental-enable-lease-checkpoint-persist": "LeaseCheckpointPersist",
        "experimental-initial-corrupt-check": "InitialCorruptCheck",
        "experimental-stop-grpc-service-on-defrag": "StopGRPCServiceOnDefrag",
        "experimental-txn-mode-write-with-shared-buffer": "TxnModeWriteWithSharedBuffer",
    ]

    /// A flag under the name that this store accepts.
    package func translated(_ flag: ServerFlag) -> ServerFlag {
        guard self.kind == .etcd, let minor = MinorVersion(self.version)?.minor, minor != 6 else {
            return flag
        }
        if minor > 6, let gate = Self.gates[flag.name] {
            // etcd combines repeated --feature-gates.
            return ServerFlag("feature-gates", "\(gate)=\(flag.value)")
        }
        let name = String(flag.name.trimmingPrefix("experimental-"))
        guard Self.graduated.contains(name) else { return flag }
        return ServerFlag(minor < 6 ? "experimental-\(name)" : name, flag.value)
    }

    /// The arguments with which this store checks a member's flags and exits.
    package func trialArguments(for member: ResolvedMember) -> [String] {
        // The lab sets it in the environment, and an older `ternd` may not know the version.
        let version = self.kind == .tern ? member.setting("compat-version") : nil
        return member.extraFlags.map { self.translated($0).argument }
            + (version.map { ["--compat-version=\($0)"] } ?? []) + ["--version"]
    }
}
