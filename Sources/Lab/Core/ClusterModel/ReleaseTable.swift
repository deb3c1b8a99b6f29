/// The differences among the releases of etcd from 3.4 to 3.7.
///
/// The endpoints and flags are those of the tagged sources, the bugs those of the changelogs, and the
/// required patch releases those of the upgrade guides.
package enum ReleaseTable {
    /// The releases that have an endpoint or a flag.
    package struct Availability: Sendable {
        /// The first patch release by minor version; later series have it from their start.
        var since: [Int: Int] = [0: 0]
        /// The first minor version that no longer has it.
        var removedIn = Int.max

        /// Nil if the release is unknown, or if its unknown patch level decides.
        package func includes(_ release: EtcdRelease?) -> Bool? {
            guard let release else { return nil }
            guard release.minor < self.removedIn else { return false }
            guard let first = self.since[release.minor] else {
                return self.since.keys.allSatisfy { $0 < release.minor }
            }
            return first == 0 ? true : release.patch.map { $0 >= first }
        }
    }

    /// A bug with which a crash loses or corrupts acknowledged writes under any load.
    package struct Bug: Sendable {
        package let issue: Int
        package let title: String
        /// The first patch releases of 3.4 and 3.5 without it.
        package let fixes: [Int]
        package var needsSingleMember = false

        /// The first patch release of a series without it; 0 if the series never had it.
        package func fix(inMinor minor: Int) -> Int {
            self.fixes.indices.contains(minor - 4) ? self.fixes[minor - 4] : 0
        }
    }

    /// The minor versions that the table covers.
    package static let minors = 4...7
    package static var newest: EtcdRelease? { EtcdRelease("3.\(Self.minors.upperBound)") }

    /// `/health?exclude=ALARM`.
    package static let alarmExclusion = Availability(since: [4: 16])
    /// The failure of `etcdctl endpoint health` under an alarm.
    package static let alarmsInEndpointHealth = Availability(since: [5: 0])
    /// `/health?serializable=true`.
    package static let serializableHealth = Availability(since: [4: 29, 5: 3])
    package static let livezAndReadyz = Availability(since: [4: 29, 5: 11])

    package static let healthPaths: [String: Availability] = [
        "/livez": Self.livezAndReadyz,
        "/livez/serializable_read": Self.livezAndReadyz,
        "/readyz": Self.livezAndReadyz,
        "/readyz/data_corruption": Self.livezAndReadyz,
        "/readyz/linearizable_read": Self.livezAndReadyz,
        "/readyz/serializable_read": Self.livezAndReadyz,
        "/readyz/non_learner": Availability(since: [5: 19]),
    ]

    /// By minor version, the patch release that all members need before an upgrade to the next one.
    package static let patchBeforeUpgrade = [5: 32, 6: 11]
    /// The releases that repair wrong member records, or already rely on them.
    package static let memberRecordRepair = Availability(since: [5: 26])

    package static let divergenceAfterCrash = Bug(
        issue: 13766,
        title: "members diverge after a crash during an apply",
        fixes: [0, 3]
    )
    package static let lossOnSingleMember = Bug(
        issue: 14370,
        title: "a single member loses an acknowledged write",
        fixes: [21, 5],
        needsSingleMember: true
    )
    package static let repeatedApply = Bug(
        issue: 14685,
        title: "entries are applied twice after a crash around a defragmentation",
        fixes: [0, 6]
    )
    private static let leftoverOfDefragmentation = Bug(
        issue: 11613,
        title: "deleted data returns after a crash during a defragmentation",
        fixes: [4, 0]
    )
    package static let dataBugs = [
        Self.leftoverOfDefragmentation,
        Self.divergenceAfterCrash, Self.lossOnSingleMember, Self.repeatedApply,
    ]

    /// The flags that became feature gates in 3.6.
    package static let gates = [
        "experimental-compact-hash-check-enabled": "CompactHashCheck",
        "experimental-enable-lease-checkpoint": "LeaseCheckpoint",
        "experimental-enable-lease-checkpoint-persist": "LeaseCheckpointPersist",
        "experimental-initial-corrupt-check": "InitialCorruptCheck",
        "experimental-stop-grpc-service-on-defrag": "StopGRPCServiceOnDefrag",
        "experimental-txn-mode-write-with-shared-buffer": "TxnModeWriteWithSharedBuffer",
    ]

    /// The flags that some release lacks.
    package static let flags = Dictionary(
        uniqueKeysWithValues: Self.flagGroups.flatMap { availability, names in
            names.map { ($0, availability) }
        }
    )

    private static let flagGroups: [(Availability, [String])] = [
        (
            Availability(removedIn: 5),
            [
                "debug", "experimental-backend-bbolt-freelist-type", "log-output",
                "log-package-levels",
            ]
        ),
        (Availability(since: [4: 31], removedIn: 5), ["next-cluster-version-compatible"]),
        (
            Availability(removedIn: 6),
            [
                "enable-v2", "experimental-enable-v2v3", "proxy", "proxy-dial-timeout",
                "proxy-failure-wait", "proxy-read-timeout", "proxy-refresh-interval",
                "proxy-write-timeout",
            ]
        ),
        (
            Availability(removedIn: 7),
            [
                "discovery", "discovery-proxy", "experimental-compaction-batch-limit",
                "experimental-corrupt-check-time", "experimental-enable-lease-checkpoint",
                "experimental-initial-corrupt-check",
                "experimental-peer-skip-client-san-verification",
            ]
        ),
        (
            Availability(since: [4: 11], removedIn: 7),
            ["experimental-watch-progress-notify-interval"]
        ),
        (Availability(since: [4: 16], removedIn: 7), ["experimental-warning-apply-duration"]),
        (
            Availability(since: [4: 20, 5: 2], removedIn: 7),
            ["experimental-enable-lease-checkpoint-persist"]
        ),
        (
            Availability(since: [5: 0], removedIn: 7),
            [
                "experimental-bootstrap-defrag-threshold-megabytes",
                "experimental-distributed-tracing-address",
                "experimental-distributed-tracing-instance-id",
                "experimental-distributed-tracing-service-name",
                "experimental-downgrade-check-time", "experimental-enable-distributed-tracing",
                "experimental-memory-mlock", "experimental-txn-mode-write-with-shared-buffer",
            ]
        ),
        (
            Availability(since: [5: 5], removedIn: 7),
            ["experimental-compact-hash-check-enabled", "experimental-compact-hash-check-time"]
        ),
        (
            Availability(since: [5: 11], removedIn: 7),
            ["experimental-distributed-tracing-sampling-rate"]
        ),
        (
            Availability(since: [5: 14], removedIn: 7),
            ["experimental-snapshot-catchup-entries", "experimental-stop-grpc-service-on-defrag"]
        ),
        (Availability(since: [5: 16], removedIn: 7), ["experimental-compaction-sleep-interval"]),
        (
            Availability(since: [6: 0], removedIn: 7),
            ["experimental-warning-unary-request-duration"]
        ),
        (Availability(since: [4: 10]), ["auth-token-ttl", "unsafe-no-fsync"]),
        (Availability(since: [4: 20, 5: 5]), ["max-concurrent-streams"]),
        (
            Availability(since: [4: 25, 5: 8]),
            ["listen-client-http-urls", "tls-max-version", "tls-min-version"]
        ),
        (
            Availability(since: [5: 0]),
            [
                "backend-bbolt-freelist-type", "client-cert-file", "client-key-file",
                "enable-log-rotation", "log-rotation-config-json", "peer-client-cert-file",
                "peer-client-key-file", "raft-read-timeout", "raft-write-timeout",
                "self-signed-cert-validity", "socket-reuse-address", "socket-reuse-port",
                "v2-deprecation",
            ]
        ),
        (
            Availability(since: [6: 0]),
            [
                "bootstrap-defrag-threshold-megabytes", "compact-hash-check-time",
                "compaction-batch-limit", "compaction-sleep-interval", "corrupt-check-time",
                "discovery-cacert", "discovery-cert", "discovery-dial-timeout",
                "discovery-endpoints", "discovery-insecure-skip-tls-verify",
                "discovery-insecure-transport", "discovery-keepalive-time",
                "discovery-keepalive-timeout", "discovery-key", "discovery-password",
                "discovery-request-timeout", "discovery-token", "discovery-user",
                "distributed-tracing-address", "distributed-tracing-instance-id",
                "distributed-tracing-sampling-rate", "distributed-tracing-service-name",
                "downgrade-check-time", "enable-distributed-tracing", "feature-gates", "log-format",
                "max-learners", "memory-mlock", "peer-skip-client-san-verification",
                "snapshot-catchup-entries", "warning-apply-duration",
                "warning-unary-request-duration", "watch-progress-notify-interval",
            ]
        ),
    ]
}

extension EtcdRelease {
    /// Such as `3.5.24`, or `3.5` for a series.
    package var number: String { "3.\(self.minor)" + (self.patch.map { ".\($0)" } ?? "") }

    /// Whether the table shows that it does not have a flag.
    package func lacks(flag name: String) -> Bool {
        ReleaseTable.flags[name]?.includes(self) == false
    }

    /// Its own form of a flag that it lacks; nil if it has the flag, or no other form of it.
    package func replacement(for flag: ServerFlag) -> ServerFlag? {
        guard self.lacks(flag: flag.name) else { return nil }
        if let gate = ReleaseTable.gates[flag.name], !self.lacks(flag: "feature-gates") {
            return ServerFlag("feature-gates", "\(gate)=\(flag.value)")
        }
        let stem = String(flag.name.trimmingPrefix("experimental-"))
        let other = stem == flag.name ? "experimental-\(stem)" : stem
        guard ReleaseTable.flags[other] != nil, !self.lacks(flag: other) else { return nil }
        return ServerFlag(other, flag.value)
    }
}
