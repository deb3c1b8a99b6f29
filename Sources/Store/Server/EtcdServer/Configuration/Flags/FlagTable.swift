/// Every flag of etcd 3.5 and 3.6, and our own.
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
        Flag("name", .text, "default", "Name of this member, for people."),
        Flag("data-dir", .text, "", "Data directory; '<name>.etcd' when empty."),
        Flag(
            "wal-dir",
            .text,
            "",
            "Directory of the write-ahead log, when not the data directory's."
        ),
        Flag(
            "snapshot-count",
            .unsigned,
            "10000",
            "Applied entries between two snapshots; 0 for the default (100000 with --compat-version 3.5)."
        ),
        Flag("heartbeat-interval", .unsigned, "100", "Milliseconds between heartbeats."),
        Flag(
            "election-timeout",
            .unsigned,
            "1000",
            "Milliseconds without a leader before an election."
        ),
        Flag(
            "initial-election-tick-advance",
            .boolean,
            "true",
            "Skip most of the first election timeout after a start."
        ),
        Flag("listen-peer-urls", .urls, "http://localhost:2380", "Where to listen for peers."),
        Flag("listen-client-urls", .urls, "http://localhost:2379", "Where to listen for clients."),
        Flag(
            "listen-client-http-urls",
            .urls,
            "",
            "Where to listen for HTTP alone, which then leaves the client URLs."
        ),
        Flag("max-snapshots", .unsigned, "5", "Snapshot files to keep; 0 for all."),
        Flag(
            "max-wals",
            .unsigned,
            "5",
            "Log files to keep; here those that a snapshot file needs.",
            .meaningless
        ),
        Flag("memory-mlock", .boolean, "false", "Keep the database in memory.", .notYet),
        Flag(
            "quota-backend-bytes",
            .signed,
            "0",
            "Size of the database beyond which writes are refused; 0 for 2 GiB, negative for none."
        ),
        Flag(
            "backend-bbolt-freelist-type",
            .text,
            "map",
            "Kind of free list in etcd's own database engine.",
            .meaningless
        ),
        Flag("backend-batch-interval", .duration, "0s", "Longest wait for a database commit."),
        Flag("backend-batch-limit", .signed, "0", "Most changes in a database commit."),
        Flag("max-txn-ops", .unsigned, "128", "Most operations in a transaction."),
        Flag("max-request-bytes", .unsigned, "1572864", "Largest request, in bytes."),
        Flag(
            "max-concurrent-streams",
            .unsigned32,
            "4294967295",
            "Most streams of one client connection; 0 for any number."
        ),
        Flag("enable-grpc-gateway", .boolean, "true", "Serve the JSON gateway."),
        Flag(
            "grpc-keepalive-min-time",
            .duration,
            "5s",
            "Least time between a client's pings."
        ),
        Flag(
            "grpc-keepalive-interval",
            .duration,
            "2h",
            "Silence after which a client is pinged; 0 for never."
        ),
        Flag("grpc-keepalive-timeout", .duration, "20s", "Longest wait for the answer to a ping."),
        Flag("socket-reuse-port", .boolean, "false", "Listen with SO_REUSEPORT."),
        Flag(
            "socket-reuse-address",
            .boolean,
            "false",
            "Listen with SO_REUSEADDR, which is done in any case.",
            .meaningless
        ),
        Flag("raft-read-timeout", .duration, "5s", "Longest silence of a peer; at least 5s."),
        Flag("raft-write-timeout", .duration, "5s", "Longest write to a peer; at least 5s."),
        Flag(
            "feature-gates",
            .features,
            "",
            "Features to switch, as 'Name=true'; InitialCorruptCheck and CompactHashCheck have an effect."
        ),
    ]

    static let clustering = [
        Flag(
            "initial-advertise-peer-urls",
            .urls,
            "http://localhost:2380",
            "This member's peer URLs, as its peers reach it; a joining member's are in --initial-cluster."
        ),
        Flag(
            "initial-cluster",
            .text,
            "default=http://localhost:2380",
            "The members a new cluster begins with, as 'name=url,name=url'."
        ),
        Flag(
            "initial-cluster-state",
            .choice(["new", "existing"]),
            "new",
            "Whether to found a cluster or to join one; without effect on a restart."
        ),
        Flag(
            "initial-cluster-token",
            .text,
            "etcd-cluster",
            "Word that keeps clusters of the same addresses apart."
        ),
        Flag(
            "advertise-client-urls",
            .urls,
            "http://localhost:2379",
            "This member's client URLs, as clients reach it."
        ),
        Flag("discovery", .text, "", "URL of the new cluster at a v2 discovery service."),
        Flag("discovery-token", .text, "", "The new cluster's name at the discovery service."),
        Flag("discovery-endpoints", .list, "", "Client URLs of the cluster that serves discovery."),
        Flag("discovery-dial-timeout", .duration, "2s", "Longest wait for a connection to it."),
        Flag("discovery-request-timeout", .duration, "5s", "Longest wait for its answer."),
        Flag("discovery-keepalive-time", .duration, "2s", "Silence before a ping; at least 10s."),
        Flag("discovery-keepalive-timeout", .duration, "6s", "Longest wait for a ping's answer."),
        Flag("discovery-insecure-transport", .boolean, "true", "False asks for TLS."),
        Flag("discovery-insecure-skip-tls-verify", .boolean, "false", "Trust any service."),
        Flag("discovery-cert", .text, "", "Certificate for the discovery service."),
        Flag("discovery-key", .text, "", "Key of that certificate."),
        Flag("discovery-cacert", .text, "", "Authority of the service's certificate."),
        Flag("discovery-user", .text, "", "Refused together with --discovery-endpoints.", .notYet),
        Flag("discovery-password", .text, "", "That user's password.", .notYet),
        Flag(
            "discovery-fallback",
            .choice(["exit"], before36: ["proxy"]),
            "exit",
            "What to do when discovery fails.",
            .notYet
        ),
        Flag("discovery-proxy", .text, "", "Refused together with --discovery.", .notYet),
        Flag("discovery-srv", .text, "", "DNS domain whose SRV records name the members."),
        Flag("discovery-srv-name", .text, "", "Suffix of the SRV service: _etcd-server-SUFFIX."),
        Flag(
            "strict-reconfig-check",
            .boolean,
            "true",
            "Refuse a change of members that would lose the quorum."
        ),
        Flag("pre-vote", .boolean, "true", "Ask around before an election disturbs anybody."),
        Flag(
            "auto-compaction-retention",
            .text,
            "0",
            "History to keep: hours or a span, or revisions, as the mode says; 0 for all."
        ),
        Flag(
            "auto-compaction-mode",
            .text,
            "periodic",
            "How history is measured: periodic, revision."
        ),
        Flag("enable-v2", .boolean, "true", "Serve the v2 API."),
        Flag(
            "v2-deprecation",
            .choice(
                ["write-only", "write-only-skip-check", "write-only-drop-data", "gone"],
                before36: ["not-yet"]
            ),
            "write-only",
            "Stage of the v2 store's end.",
            .meaningless
        ),
        Flag("max-learners", .signed, "1", "Most learners in the cluster."),
    ]

    static let security = [
        Flag("cert-file", .text, "", "Certificate of the https URLs for clients and metrics."),
        Flag("key-file", .text, "", "Key of that certificate."),
        Flag("client-cert-auth", .boolean, "false", "Demand certificates of clients."),
        Flag("client-cert-file", .text, "", "Certificate of etcd's gateway.", .meaningless),
        Flag("client-key-file", .text, "", "Key of that certificate.", .meaningless),
        Flag("client-crl-file", .text, "", "Revoked client certificates."),
        Flag("client-cert-allowed-cn", .list, "", "Common names of which a client must have one."),
        Flag("client-cert-allowed-hostname", .list, "", "Hosts of which a client must have one."),
        Flag("trusted-ca-file", .text, "", "Authorities of clients; demands their certificates."),
        Flag("auto-tls", .boolean, "false", "Make a certificate for the client port."),
        Flag("peer-cert-file", .text, "", "Certificate of the peer port, and for calls to peers."),
        Flag("peer-key-file", .text, "", "Key of that certificate."),
        Flag("peer-client-cert-auth", .boolean, "false", "Demand certificates of peers."),
        Flag("peer-client-cert-file", .text, "", "Another certificate for calls to peers."),
        Flag("peer-client-key-file", .text, "", "Key of that certificate."),
        Flag(
            "peer-trusted-ca-file",
            .text,
            "",
            "Authorities of peers; demands their certificates."
        ),
        Flag("peer-cert-allowed-cn", .list, "", "Common names of which a peer must have one."),
        Flag("peer-cert-allowed-hostname", .list, "", "Hosts of which a peer must have one."),
        Flag("peer-auto-tls", .boolean, "false", "Make a certificate for peers; trust any peer."),
        Flag("peer-crl-file", .text, "", "Revoked peer certificates."),
        Flag(
            "peer-skip-client-san-verification",
            .boolean,
            "false",
            "Let peers dial from hosts that their certificates do not name."
        ),
        Flag(
            "experimental-peer-skip-client-san-verification",
            .boolean,
            "false",
            "The older name of --peer-skip-client-san-verification."
        ),
        Flag("self-signed-cert-validity", .unsigned, "1", "Years a made certificate is valid."),
        Flag("cipher-suites", .list, "", "Cipher suites of TLS 1.2, by Go's names."),
        Flag("tls-min-version", .text, "TLS1.2", "Oldest version of TLS: TLS1.2, TLS1.3."),
        Flag("tls-max-version", .text, "", "Newest version of TLS: TLS1.2, TLS1.3."),
        Flag("cors", .urls, "*", "Origins allowed to ask over HTTP."),
        Flag("host-whitelist", .list, "*", "Host names served over HTTP."),
    ]

    static let auth = [
        Flag(
            "auth-token",
            .text,
            "simple",
            "simple, or jwt,sign-method=RS256,priv-key=FILE[,pub-key=FILE][,ttl=5m]."
        ),
        Flag("bcrypt-cost", .unsigned, "10", "Work of hashing a password, 4 to 31."),
        Flag("auth-token-ttl", .unsigned, "300", "Seconds a simple token lives unused."),
    ]

    static let monitoring = [
        Flag("enable-pprof", .boolean, "false", "Serve Go's profiles.", .meaningless),
        Flag(
            "metrics",
            .text,
            "basic",
            "Detail of metrics: basic, or extensive with the times of calls."
        ),
        Flag(
            "listen-metrics-urls",
            .urls,
            "",
            "Where else to serve /metrics, /health, /livez and /readyz."
        ),
        Flag(
            "warning-unary-request-duration",
            .duration,
            "300ms",
            "When to log a slow call; one line a second at most."
        ),
        Flag(
            "experimental-warning-unary-request-duration",
            .duration,
            "300ms",
            "When to log a slow call; one line a second at most."
        ),
        Flag("warning-apply-duration", .duration, "100ms", "When to log a slow change."),
        Flag(
            "experimental-warning-apply-duration",
            .duration,
            "100ms",
            "When to log a slow change."
        ),
    ]

    static let logging = [
        Flag("logger", .text, "zap", "Kind of logger; zap is the only one."),
        Flag(
            "log-outputs",
            .list,
            "default",
            "Where to log: default, stdout, stderr, systemd/journal, or paths."
        ),
        Flag("log-level", .text, "info", "Least to log: debug, info, warn, error, panic, fatal."),
        Flag("log-format", .text, "json", "Form of a line: json, console."),
        Flag("enable-log-rotation", .boolean, "false", "Rotate the log's file."),
        Flag(
            "log-rotation-config-json",
            .text,
            #"{"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false}"#,
            "How to rotate the log's file; old files are not compressed, and named in UTC."
        ),
    ]

    static let tracing = ["", "experimental-"].flatMap { prefix in
        [
            Flag("\(prefix)enable-distributed-tracing", .boolean, "false", "Send traces.", .notYet),
            Flag(
                "\(prefix)distributed-tracing-address",
                .text,
                "localhost:4317",
                "Where to send traces.",
                .notYet
            ),
            Flag(
                "\(prefix)distributed-tracing-service-name",
                .text,
                "etcd",
                "Name in traces.",
                .notYet
            ),
            Flag("\(prefix)distributed-tracing-instance-id", .text, "", "Id in traces.", .notYet),
            Flag(
                "\(prefix)distributed-tracing-sampling-rate",
                .signed,
                "0",
                "Traces in a million calls.",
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
        Flag("proxy-failure-wait", .unsigned, "5000", "Of the v2 proxy.", .notYet),
        Flag("proxy-refresh-interval", .unsigned, "30000", "Of the v2 proxy.", .notYet),
        Flag("proxy-dial-timeout", .unsigned, "1000", "Of the v2 proxy.", .notYet),
        Flag("proxy-write-timeout", .unsigned, "5000", "Of the v2 proxy.", .notYet),
        Flag("proxy-read-timeout", .unsigned, "0", "Of the v2 proxy.", .notYet),
    ]

    static let features =
        ["", "experimental-"].flatMap { prefix in
            [
                Flag(
                    "\(prefix)corrupt-check-time",
                    .duration,
                    "0s",
                    "Between a leader's comparisons of all members' hashes; 0 for none."
                ),
                Flag(
                    "\(prefix)compact-hash-check-time",
                    .duration,
                    "1m",
                    "Between a leader's looks for a compaction whose hashes it has not compared."
                ),
                Flag(
                    "\(prefix)compaction-batch-limit",
                    .signed,
                    "1000",
                    "Rows removed at a time.",
                    .notYet
                ),
                Flag(
                    "\(prefix)compaction-sleep-interval",
                    .duration,
                    "10ms",
                    "Rest between removals.",
                    .notYet
                ),
                Flag(
                    "\(prefix)watch-progress-notify-interval",
                    .duration,
                    "10m",
                    "Silence after which a watch that asked for it is told the revision."
                ),
                Flag(
                    "\(prefix)downgrade-check-time",
                    .duration,
                    "5s",
                    "Between the leader's looks whether a downgrade is complete; 0 for none."
                ),
                Flag(
                    "\(prefix)bootstrap-defrag-threshold-megabytes",
                    .unsigned,
                    "0",
                    "Free space that is worth a defragmentation at start.",
                    .notYet
                ),
                Flag(
                    "\(prefix)snapshot-catchup-entries",
                    .unsigned,
                    "5000",
                    "Entries kept in memory behind a snapshot, for slow followers."
                ),
            ]
        } + [
            Flag(
                "experimental-memory-mlock",
                .boolean,
                "false",
                "Keep the database in memory.",
                .notYet
            ),
            Flag(
                "experimental-initial-corrupt-check",
                .boolean,
                "false",
                "Compare hashes with the others before serving."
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
                "Share lease times.",
                .notYet
            ),
            Flag(
                "experimental-enable-lease-checkpoint-persist",
                .boolean,
                "false",
                "Keep lease times.",
                .notYet
            ),
            Flag(
                "experimental-txn-mode-write-with-shared-buffer",
                .boolean,
                "true",
                "How etcd's engine buffers reads.",
                .meaningless
            ),
            Flag(
                "experimental-stop-grpc-service-on-defrag",
                .boolean,
                "false",
                "Stop serving while the database is defragmented.",
                .notYet
            ),
        ]

    static let unsafe = [
        Flag("force-new-cluster", .boolean, "false", "Found a cluster of one from this data."),
        Flag("unsafe-no-fsync", .boolean, "false", "Do not wait for the disk.", .notYet),
    ]

    static let program = [
        Flag(
            "compat-version",
            .choice(["3.5", "3.6"]),
            "3.6",
            "The version of etcd to behave as, where versions differ (a flag of ours)."
        ),
        Flag("config-file", .text, "", "Configuration file, which replaces flags and environment."),
        Flag("version", .boolean, "false", "Print the version and end."),
    ]
}
