/// Every flag of etcd 3.5 to 3.7, and our own.
enum FlagTable {
    static let sections: [FlagSection] = [
        FlagSection(title: "Member", flags: Self.member),
        FlagSection(title: "Clustering", flags: Self.clustering),
        FlagSection(title: "Security", flags: Self.security),
        FlagSection(title: "Auth", flags: Self.auth),
        FlagSection(title: "Profiling and monitoring", flags: Self.monitoring),
        FlagSection(title: "Logging", flags: Self.logging),
        FlagSection(title: "Tracing", flags: Self.tracing),
        FlagSection(title: "v2 proxy", flags: Self.proxy),
        FlagSection(title: "Features", flags: Self.features),
        FlagSection(title: "Unsafe", flags: Self.unsafe),
        FlagSection(title: "Program", flags: Self.program),
    ]

    static let all: [Flag] = Self.sections.flatMap(\.flags)

    static let byName: [String: Flag] = Dictionary(
        uniqueKeysWithValues: Self.all.map { ($0.name, $0) }
    )

    /// Flags of long ago that etcd still takes and drops.
    static let ignored: Set<String> = [
        "cluster-active-size", "cluster-remove-delay", "cluster-sync-interval", "config", "force",
        "max-result-buffer", "max-retry-attempts", "peer-heartbeat-interval",
        "peer-election-timeout", "retry-interval", "snapshot", "v", "vv",
    ]

    /// Flags of 3.5 that 3.6 does not have; they are taken all the same, so that a member whose
    /// unit still sets one starts.
    static let goneIn36 = Set(
        ["experimental-enable-v2v3"] + Self.proxy.map(\.name)
    )

    /// The name since 3.6 of a flag that was experimental before, where it kept one.
    static func graduated(_ name: String) -> String? {
        guard name.hasPrefix("experimental-") else { return nil }
        let short = String(name.dropFirst("experimental-".count))
        return self.byName[short] == nil ? nil : short
    }

    static let member = [
        Flag("name", .text, "default", "Human-readable name of this member."),
        Flag("data-dir", .text, "", "Path to the data directory; '<name>.etcd' if empty."),
        Flag(
            "wal-dir",
            .text,
            "",
            "Path to a dedicated write-ahead log (WAL) directory."
        ),
        Flag(
            "snapshot-count",
            .unsigned,
            "10000",
            """
            Number of applied entries between snapshots; 0 for the default (100000 with \
            --compat-version 3.5).
            """
        ),
        Flag("heartbeat-interval", .unsigned, "100", "Heartbeat interval, in milliseconds."),
        Flag(
            "election-timeout",
            .unsigned,
            "1000",
            "Election timeout, in milliseconds."
        ),
        Flag(
            "initial-election-tick-advance",
            .boolean,
            "true",
            "Shorten the first election timeout after startup."
        ),
        Flag(
            "listen-peer-urls",
            .urls,
            "http://localhost:2380",
            "URLs to listen on for peer traffic."
        ),
        Flag(
            "listen-client-urls",
            .urls,
            "http://localhost:2379",
            "URLs to listen on for client traffic."
        ),
        Flag(
            "listen-client-http-urls",
            .urls,
            "",
            """
            URLs to listen on for HTTP-only client traffic. If set, --listen-client-urls \
            serve only gRPC.
            """
        ),
        Flag(
            "max-snapshots",
            .unsigned,
            "5",
            "Maximum number of snapshot files to retain; 0 for unlimited."
        ),
        Flag(
            "max-wals",
            .unsigned,
            "5",
            """
            Maximum number of WAL files to retain, unless the newest snapshot needs more; 0 for \
            all that a snapshot file needs.
            """
        ),
        Flag("memory-mlock", .boolean, "false", "Lock the backend in memory.", .notYet),
        Flag(
            "quota-backend-bytes",
            .signed,
            "0",
            "Backend size above which writes are rejected; 0 for 2 GiB, negative for no quota."
        ),
        Flag(
            "backend-bbolt-freelist-type",
            .text,
            "map",
            "Freelist type of etcd's bbolt backend.",
            .meaningless
        ),
        Flag("backend-batch-interval", .duration, "0s", "Maximum time before a backend commit."),
        Flag(
            "backend-batch-limit",
            .signed,
            "0",
            "Maximum number of changes before a backend commit; 1 MiB of entries also starts one."
        ),
        Flag("max-txn-ops", .unsigned, "128", "Maximum number of operations in a transaction."),
        Flag("max-request-bytes", .unsigned, "1572864", "Maximum request size, in bytes."),
        Flag(
            "max-concurrent-streams",
            .unsigned32,
            "4294967295",
            "Maximum number of concurrent streams per client connection; 0 for unlimited."
        ),
        Flag("enable-grpc-gateway", .boolean, "true", "Serve the JSON gateway."),
        Flag(
            "grpc-keepalive-min-time",
            .duration,
            "5s",
            "Minimum interval between a client's keepalive pings."
        ),
        Flag(
            "grpc-keepalive-interval",
            .duration,
            "2h",
            "Idle time before the server pings a client; 0 to disable."
        ),
        Flag(
            "grpc-keepalive-timeout",
            .duration,
            "20s",
            "Timeout for the response to a keepalive ping."
        ),
        Flag("socket-reuse-port", .boolean, "false", "Listen with SO_REUSEPORT."),
        Flag(
            "socket-reuse-address",
            .boolean,
            "false",
            "Listen with SO_REUSEADDR. ternd always sets it.",
            .meaningless
        ),
        Flag(
            "raft-read-timeout",
            .duration,
            "5s",
            "Read timeout on peer connections; at least 5s."
        ),
        Flag(
            "raft-write-timeout",
            .duration,
            "5s",
            "Write timeout on peer connections; at least 5s."
        ),
        Flag(
            "feature-gates",
            .features,
            "",
            """
            Feature gates, as 'Name=true'. Only InitialCorruptCheck and CompactHashCheck \
            have an effect.
            """
        ),
    ]

    static let clustering = [
        Flag(
            "initial-advertise-peer-urls",
            .urls,
            "http://localhost:2380",
            """
            Peer URLs to advertise to the cluster. A joining member takes them from \
            --initial-cluster.
            """
        ),
        Flag(
            "initial-cluster",
            .text,
            "default=http://localhost:2380",
            "Initial members for bootstrapping, as 'name=url,name=url'."
        ),
        Flag(
            "initial-cluster-state",
            .choice(["new", "existing"]),
            "new",
            "'new' to bootstrap a cluster, 'existing' to join one. Ignored on restart."
        ),
        Flag(
            "initial-cluster-token",
            .text,
            "etcd-cluster",
            "Bootstrap token that distinguishes clusters with the same addresses."
        ),
        Flag(
            "advertise-client-urls",
            .urls,
            "http://localhost:2379",
            "Client URLs to advertise."
        ),
        Flag("discovery", .text, "", "v2 discovery URL used to bootstrap the cluster."),
        Flag("discovery-token", .text, "", "Token of the new cluster at the discovery service."),
        Flag("discovery-endpoints", .list, "", "Client URLs of the discovery service."),
        Flag("discovery-dial-timeout", .duration, "2s", "Dial timeout for the discovery service."),
        Flag(
            "discovery-request-timeout",
            .duration,
            "5s",
            "Request timeout for the discovery service."
        ),
        Flag(
            "discovery-keepalive-time",
            .duration,
            "2s",
            "Idle time before a keepalive ping; at least 10s."
        ),
        Flag("discovery-keepalive-timeout", .duration, "6s", "Timeout for a keepalive ping."),
        Flag("discovery-insecure-transport", .boolean, "true", "Set to false to use TLS."),
        Flag(
            "discovery-insecure-skip-tls-verify",
            .boolean,
            "false",
            "Skip server certificate verification."
        ),
        Flag("discovery-cert", .text, "", "Client certificate file for discovery."),
        Flag("discovery-key", .text, "", "Key file for --discovery-cert."),
        Flag("discovery-cacert", .text, "", "CA file for the discovery service."),
        Flag("discovery-user", .text, "", "Not supported with --discovery-endpoints.", .notYet),
        Flag("discovery-password", .text, "", "Password for --discovery-user.", .notYet),
        Flag(
            "discovery-fallback",
            .choice(["exit"], before36: ["proxy"]),
            "exit",
            "Behaviour when discovery fails.",
            .notYet
        ),
        Flag("discovery-proxy", .text, "", "Not supported with --discovery.", .notYet),
        Flag("discovery-srv", .text, "", "DNS domain whose SRV records list the initial members."),
        Flag("discovery-srv-name", .text, "", "Suffix of the SRV service: _etcd-server-SUFFIX."),
        Flag(
            "strict-reconfig-check",
            .boolean,
            "true",
            "Reject membership changes that would cause quorum loss."
        ),
        Flag("pre-vote", .boolean, "true", "Use Raft pre-vote to prevent disruptive elections."),
        Flag(
            "auto-compaction-retention",
            .text,
            "0",
            """
            History to retain: hours or a duration in periodic mode, a number of revisions \
            in revision mode; 0 disables auto compaction.
            """
        ),
        Flag(
            "auto-compaction-mode",
            .text,
            "periodic",
            "Auto compaction mode: periodic, revision."
        ),
        Flag("enable-v2", .boolean, "true", "Serve the v2 API."),
        Flag(
            "v2-deprecation",
            .choice(
                ["write-only", "write-only-skip-check", "write-only-drop-data", "gone"],
                before36: ["not-yet"]
            ),
            "write-only",
            "Deprecation stage of the v2 store.",
            .meaningless
        ),
        Flag("max-learners", .signed, "1", "Maximum number of learners in the cluster."),
    ]

    static let security = [
        Flag("cert-file", .text, "", "TLS certificate file for the client and metrics https URLs."),
        Flag("key-file", .text, "", "Key file for --cert-file."),
        Flag("client-cert-auth", .boolean, "false", "Require client certificates."),
        Flag(
            "client-cert-file",
            .text,
            "",
            "Client certificate file of etcd's gateway.",
            .meaningless
        ),
        Flag("client-key-file", .text, "", "Key file for --client-cert-file.", .meaningless),
        Flag("client-crl-file", .text, "", "Revocation list for client certificates."),
        Flag(
            "client-cert-allowed-cn",
            .list,
            "",
            "Allowed common names (CN) of client certificates."
        ),
        Flag(
            "client-cert-allowed-hostname",
            .list,
            "",
            "Allowed host names of client certificates."
        ),
        Flag(
            "trusted-ca-file",
            .text,
            "",
            "CA file for client certificates. Setting it requires them."
        ),
        Flag(
            "auto-tls",
            .boolean,
            "false",
            "Generate a self-signed certificate for the client port."
        ),
        Flag(
            "peer-cert-file",
            .text,
            "",
            "TLS certificate file for the peer port and for connections to peers."
        ),
        Flag("peer-key-file", .text, "", "Key file for --peer-cert-file."),
        Flag("peer-client-cert-auth", .boolean, "false", "Require peer certificates."),
        Flag(
            "peer-client-cert-file",
            .text,
            "",
            "Separate certificate file for connections to peers."
        ),
        Flag("peer-client-key-file", .text, "", "Key file for --peer-client-cert-file."),
        Flag(
            "peer-trusted-ca-file",
            .text,
            "",
            "CA file for peer certificates. Setting it requires them."
        ),
        Flag("peer-cert-allowed-cn", .list, "", "Allowed common names (CN) of peer certificates."),
        Flag("peer-cert-allowed-hostname", .list, "", "Allowed host names of peer certificates."),
        Flag(
            "peer-auto-tls",
            .boolean,
            "false",
            "Generate a self-signed peer certificate and trust any peer."
        ),
        Flag("peer-crl-file", .text, "", "Revocation list for peer certificates."),
        Flag(
            "peer-skip-client-san-verification",
            .boolean,
            "false",
            "Do not check a connecting peer's address against its certificate's SANs."
        ),
        Flag(
            "experimental-peer-skip-client-san-verification",
            .boolean,
            "false",
            "Former name of --peer-skip-client-san-verification."
        ),
        Flag(
            "self-signed-cert-validity",
            .unsigned,
            "1",
            "Validity of a generated certificate, in years."
        ),
        Flag("cipher-suites", .list, "", "TLS 1.2 cipher suites, by their Go names."),
        Flag("tls-min-version", .text, "TLS1.2", "Minimum TLS version: TLS1.2, TLS1.3."),
        Flag("tls-max-version", .text, "", "Maximum TLS version: TLS1.2, TLS1.3."),
        Flag("cors", .list, "", "Origins whose web pages may send requests, or * for all."),
        Flag("host-whitelist", .list, "*", "Allowed host names in HTTP requests."),
    ]

    static let auth = [
        Flag(
            "auth-token",
            .text,
            "simple",
            "simple, or jwt,sign-method=RS256,priv-key=FILE[,pub-key=FILE][,ttl=5m]."
        ),
        Flag("bcrypt-cost", .unsigned, "10", "bcrypt cost for password hashing, 4 to 31."),
        Flag("auth-token-ttl", .unsigned, "300", "Idle lifetime of a simple token, in seconds."),
    ]

    static let monitoring = [
        Flag("enable-pprof", .boolean, "false", "Serve Go profiling data.", .meaningless),
        Flag(
            "metrics",
            .text,
            "basic",
            "Metrics detail: basic, or extensive to add gRPC latency histograms."
        ),
        Flag(
            "listen-metrics-urls",
            .urls,
            "",
            "Additional URLs that serve /metrics, /health, /livez and /readyz."
        ),
        Flag(
            "warning-unary-request-duration",
            .duration,
            "300ms",
            "Log unary requests slower than this, at most once a second."
        ),
        Flag(
            "experimental-warning-unary-request-duration",
            .duration,
            "300ms",
            "Log unary requests slower than this, at most once a second."
        ),
        Flag("warning-apply-duration", .duration, "100ms", "Log applies slower than this."),
        Flag(
            "experimental-warning-apply-duration",
            .duration,
            "100ms",
            "Log applies slower than this."
        ),
    ]

    static let logging = [
        Flag("logger", .text, "zap", "Logger; only zap is supported."),
        Flag(
            "log-outputs",
            .list,
            "default",
            "Log destinations: default, stdout, stderr, systemd/journal, or file paths."
        ),
        Flag("log-level", .text, "info", "Log level: debug, info, warn, error, panic, fatal."),
        Flag("log-format", .text, "json", "Log format: json, console."),
        Flag("enable-log-rotation", .boolean, "false", "Rotate the log file."),
        Flag(
            "log-rotation-config-json",
            .text,
            #"{"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false}"#,
            """
            Log rotation settings, as JSON. Rotated files are named in UTC and are not \
            compressed.
            """
        ),
    ]

    static let tracing = ["", "experimental-"].flatMap { prefix in
        [
            Flag(
                "\(prefix)enable-distributed-tracing",
                .boolean,
                "false",
                "Enable distributed tracing.",
                .notYet
            ),
            Flag(
                "\(prefix)distributed-tracing-address",
                .text,
                "localhost:4317",
                "Address of the trace collector.",
                .notYet
            ),
            Flag(
                "\(prefix)distributed-tracing-service-name",
                .text,
                "etcd",
                "Service name in traces.",
                .notYet
            ),
            Flag(
                "\(prefix)distributed-tracing-instance-id",
                .text,
                "",
                "Instance ID in traces.",
                .notYet
            ),
            Flag(
                "\(prefix)distributed-tracing-sampling-rate",
                .signed,
                "0",
                "Samples per million calls.",
                .notYet
            ),
        ]
    }

    static let proxy = [
        Flag(
            "proxy",
            .choice(["off", "readonly", "on"]),
            "off",
            "Run as a v2 proxy.",
            .refused
        ),
        Flag("proxy-failure-wait", .unsigned, "5000", "v2 proxy failure wait.", .notYet),
        Flag("proxy-refresh-interval", .unsigned, "30000", "v2 proxy refresh interval.", .notYet),
        Flag("proxy-dial-timeout", .unsigned, "1000", "v2 proxy dial timeout.", .notYet),
        Flag("proxy-write-timeout", .unsigned, "5000", "v2 proxy write timeout.", .notYet),
        Flag("proxy-read-timeout", .unsigned, "0", "v2 proxy read timeout.", .notYet),
    ]

    static let features =
        ["", "experimental-"].flatMap { prefix in
            [
                Flag(
                    "\(prefix)corrupt-check-time",
                    .duration,
                    "0s",
                    "How often the leader compares all members' hashes; 0 to disable."
                ),
                Flag(
                    "\(prefix)compact-hash-check-time",
                    .duration,
                    "1m",
                    "How often the leader compares members' hashes for the latest compaction."
                ),
                Flag(
                    "\(prefix)compaction-batch-limit",
                    .signed,
                    "1000",
                    "Number of revisions that a compaction examines between pauses."
                ),
                Flag(
                    "\(prefix)compaction-sleep-interval",
                    .duration,
                    "0s",
                    "Pause between compaction batches; 0 for none."
                ),
                Flag(
                    "\(prefix)watch-progress-notify-interval",
                    .duration,
                    "10m",
                    "Interval of progress notifications on idle watches that request them."
                ),
                Flag(
                    "\(prefix)downgrade-check-time",
                    .duration,
                    "5s",
                    "How often the leader checks whether a downgrade is complete; 0 to disable."
                ),
                Flag(
                    "\(prefix)bootstrap-defrag-threshold-megabytes",
                    .unsigned,
                    "0",
                    "Minimum reclaimable space for a defragmentation at startup; 0 to disable."
                ),
                Flag(
                    "\(prefix)snapshot-catchup-entries",
                    .unsigned,
                    "5000",
                    "Number of entries kept in memory after a snapshot, for slow followers."
                ),
            ]
        } + [
            Flag(
                "experimental-memory-mlock",
                .boolean,
                "false",
                "Lock the backend in memory.",
                .notYet
            ),
            Flag(
                "experimental-initial-corrupt-check",
                .boolean,
                "false",
                "Compare hashes with peers before serving clients."
            ),
            Flag(
                "experimental-compact-hash-check-enabled",
                .boolean,
                "false",
                "Compare hashes after each compaction."
            ),
            Flag(
                "experimental-enable-v2v3",
                .text,
                "",
                "Serve v2 over v3 under a prefix.",
                .notYet
            ),
            Flag(
                "experimental-enable-lease-checkpoint",
                .boolean,
                "false",
                "Record the remaining TTL of leases every 5 minutes."
            ),
            Flag(
                "experimental-enable-lease-checkpoint-persist",
                .boolean,
                "false",
                "Persist lease checkpoints, which ternd always does."
            ),
            Flag(
                "experimental-txn-mode-write-with-shared-buffer",
                .boolean,
                "true",
                "Use a shared read buffer in etcd's write transactions.",
                .meaningless
            ),
            Flag(
                "experimental-stop-grpc-service-on-defrag",
                .boolean,
                "false",
                "Stop serving gRPC during defragmentation.",
                .notYet
            ),
        ]

    static let unsafe = [
        Flag(
            "force-new-cluster",
            .boolean,
            "false",
            "Force a new one-member cluster from the existing data."
        ),
        Flag("unsafe-no-fsync", .boolean, "false", "Disable fsync (unsafe).", .notYet),
    ]

    static let program = [
        Flag(
            "redirect-without-leader",
            .boolean,
            "false",
            "Send clients elsewhere after an election timeout without a leader (ternd only)."
        ),
        Flag(
            "auto-defrag-interval",
            .duration,
            "0s",
            "How often to check for space to reclaim, and for a NOSPACE alarm to clear; 0 to disable (ternd only)."
        ),
        Flag(
            "client-threads",
            .numberOrAuto(0...64),
            "auto",
            "Threads that serve client connections; 0 serves them on the consensus thread, and auto follows the usable processors (ternd only)."
        ),
        Flag(
            "compat-version",
            .choice(["3.5", "3.6", "3.7"]),
            "3.6",
            "etcd version to emulate where versions differ (ternd only)."
        ),
        Flag(
            "config-file",
            .text,
            "",
            "Path to a configuration file. Flags and environment variables are then ignored."
        ),
        Flag("version", .boolean, "false", "Print the version and exit."),
    ]
}
