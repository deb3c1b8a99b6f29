import Basics
import DataDirectories
import EtcdServer
import Testing

/// What etcd 3.5.30 and 3.6.14 make of their flags: grammar, least values, what 0 and nothing mean.
@Suite struct FlagReadingTests {
    private static func read(
        _ line: String,
        _ environment: [String: String] = [:]
    ) throws(ProgramError) -> ServerConfiguration {
        let words = line.split(separator: " ").map(String.init)
        let start = try Startup.read(arguments: words, environment: environment) { "198.51.100.7" }
        guard let start else { throw ProgramError("no server was asked for") }
        return start.configuration
    }

    private static func sentence(
        _ line: String,
        _ environment: [String: String] = [:]
    ) -> String {
        do throws(ProgramError) {
            _ = try Self.read(line, environment)
            return "taken"
        } catch {
            return error.description
        }
    }

    private typealias Setting = PartialKeyPath<ServerConfiguration>

    /// A command line, a setting, and what it comes to.
    private static var values: [(String, Setting, String)] {
        [
            ("--snapshot-count=0", \.snapshotCount, "10000"),
            ("--snapshot-count=0 --compat-version=3.5", \.snapshotCount, "100000"),
            ("--snapshot-count=1", \.snapshotCount, "1"),
            ("--snapshot-count=1_000", \.snapshotCount, "1000"),
            ("--snapshot-count=0x10", \.snapshotCount, "16"),
            ("--snapshot-count=010", \.snapshotCount, "8"),
            ("--experimental-snapshot-catchup-entries=7", \.snapshotCatchUpEntries, "7"),
            ("--max-snapshots=0", \.snapshotFilesMax, "0"),
            ("--max-wals=2", \.walFilesMax, "2"),
            ("--quota-backend-bytes=0", \.quotaBytes, "2147483648"),
            ("--quota-backend-bytes=-1", \.quotaBytes, "-1"),
            ("--backend-batch-limit=0", \.commitChangesMax, "10000"),
            ("--max-concurrent-streams=0", \.streamsMax, "4294967295"),
            ("--grpc-keepalive-interval=0", \.keepaliveInterval, "0"),
            ("--grpc-keepalive-timeout=0s", \.keepaliveInterval, "0"),
            ("--grpc-keepalive-min-time=1.5s", \.keepaliveMinimum, "1500000000"),
            ("--raft-read-timeout=1s", \.peerReadTimeout, "5000000000"),
            ("--raft-read-timeout=0", \.peerReadTimeout, "5000000000"),
            ("--raft-read-timeout=6s", \.peerReadTimeout, "6000000000"),
            ("--raft-write-timeout=-1s", \.peerWriteTimeout, "5000000000"),
            ("--watch-progress-notify-interval=0", \.watchProgressInterval, "600000000000"),
            ("--watch-progress-notify-interval=1ms", \.watchProgressInterval, "100000000"),
            (
                "--experimental-watch-progress-notify-interval=1s", \.watchProgressInterval,
                "1000000000"
            ),
            ("--auto-compaction-retention=08", \.autoCompaction, "periodic(28800000000000)"),
            ("--auto-compaction-retention=010", \.autoCompaction, "periodic(36000000000000)"),
            ("--auto-compaction-retention=0", \.autoCompaction, "off"),
            ("--auto-compaction-retention=", \.autoCompaction, "off"),
            ("--auto-compaction-retention=0h", \.autoCompaction, "off"),
            (
                "--auto-compaction-mode=revision --auto-compaction-retention=08", \.autoCompaction,
                "revision(8)"
            ),
            (
                "--listen-client-urls= --advertise-client-urls=", \.listenClientURLs.first?.port,
                "2379"
            ),
            (
                "--listen-peer-urls=HTTP://127.0.0.1:1", \.listenPeerURLs.first?.text,
                "http://127.0.0.1:1"
            ),
            ("", \.leaseCheckpointInterval, "0"),
            ("--feature-gates=LeaseCheckpoint=true", \.leaseCheckpointInterval, "300000000000"),
            (
                "--compat-version=3.5 --experimental-enable-lease-checkpoint",
                \.leaseCheckpointInterval, "300000000000"
            ),
            ("--data-dir= --name=a", \.dataDirectory, "a.etcd"),
            ("--log-level=WARN", \.logging.level, "warn"),
            ("--log-level=", \.logging.level, "info"),
            ("--log-format=", \.logging.isJSON, "true"),
            ("--log-outputs=", \.logging.outputs.count, "1"),
            ("--v2-deprecation=gone --discovery-fallback=exit --snapshot=x", \.name, "default"),
        ]
    }

    @Test func `every value means what it means to etcd`() throws {
        for (line, setting, expected) in Self.values {
            let value = try Self.read(line)[keyPath: setting]
            let text = "\(value)".replacing("Optional(", with: "").replacing("\"", with: "")
            let plain = "\(value)".hasPrefix("Optional(") ? String(text.dropLast()) : text
            #expect(plain == expected, "\(line)")
        }
    }

    static let refusals = [
        (
            "--v2-deprecation=not-yet",
            #"invalid value "not-yet" for flag -v2-deprecation: invalid value "not-yet"; "#
                + "etcd 3.6 takes write-only, write-only-skip-check, write-only-drop-data, gone"
        ),
        ("--v2-deprecation=not-yet --compat-version=3.5", "taken"),
        (
            "--experimental-corrupt-check-time=1m --corrupt-check-time=1m",
            "cannot set --experimental-corrupt-check-time and --corrupt-check-time at the same time,"
                + " please use --corrupt-check-time only"
        ),
        (
            "--experimental-initial-corrupt-check --feature-gates=InitialCorruptCheck=true",
            "cannot set --experimental-initial-corrupt-check and --feature-gates=InitialCorruptCheck"
                + " at the same time, please use --feature-gates only"
        ),
        (
            "--feature-gates=LeaseCheckpointPersist=true",
            "enabling feature gate LeaseCheckpointPersist requires enabling feature gate"
                + " LeaseCheckpoint"
        ),
        ("--feature-gates=LeaseCheckpointPersist=true,LeaseCheckpoint=true", "taken"),
        ("--feature-gates=AllAlpha=true", "taken"),
        (
            "--feature-gates=CompactHashCheck",
            #"invalid value "CompactHashCheck" for flag -feature-gates: missing bool value for "#
                + "CompactHashCheck"
        ),
        ("--compact-hash-check-time=0", "--compact-hash-check-time must be >0 (set to 0)"),
        (
            "--tls-min-version=TLS1.1",
            #"unexpected TLS version "TLS1.1" (must be one of: TLS1.2, TLS1.3)"#
        ),
        (
            "--tls-min-version=TLS1.3 --tls-max-version=TLS1.2",
            "min version (TLS1.3) is greater than max version (TLS1.2)"
        ),
        (
            "--tls-min-version=TLS1.3 --cipher-suites=TLS_RSA_WITH_AES_128_CBC_SHA",
            "cipher suites cannot be configured when only TLS1.3 is enabled"
        ),
        (
            "--enable-log-rotation",
            "--enable-log-rotation needs a single file path as --log-outputs (set to default)"
        ),
        (
            "--enable-distributed-tracing --distributed-tracing-sampling-rate=1000001",
            "--distributed-tracing-sampling-rate must be between 0 and 1000000 (set to 1000001)"
        ),
        ("--max-wals=+1", #"invalid value "+1" for flag -max-wals: parse error"#),
        ("--max-wals=1__0", #"invalid value "1__0" for flag -max-wals: parse error"#),
        ("--max-learners=+1", "taken"),
        (
            "--auto-compaction-retention=-1",
            #"error parsing auto-compaction-retention "-1": expected hours, a duration such as 30m, "#
                + "or a number of revisions"
        ),
    ]

    @Test(arguments: Self.refusals)
    func `what etcd refuses is refused, and only that`(_ line: String, _ sentence: String) {
        #expect(Self.sentence(line) == sentence)
    }

    @Test(arguments: ["", "peer-"])
    func `a demand for certificates needs a CA file where there is TLS`(_ prefix: String) {
        let side = prefix.isEmpty ? "client" : "peer"
        let flags =
            "--advertise-client-urls=http://a:1 --\(prefix)cert-file=a --\(prefix)key-file=b"
            + " --\(prefix)client-cert-auth --listen-\(side)-urls="
        let secure = flags + "https://127.0.0.1:1"
        #expect(Self.sentence(secure).contains("pass --\(prefix)trusted-ca-file"))
        #expect(Self.sentence(secure + " --\(prefix)trusted-ca-file=c") == "taken")
        #expect(Self.sentence(flags + "http://127.0.0.1:1") == "taken")
    }

    @Test func `an origin is compared as a browser writes it`() throws {
        let origins = try Self.read("--cors=https://A.example:443,http://b.example:81").origins
        #expect(origins.names("https://a.example") && origins.names("http://b.example:81"))
        #expect(!origins.names("http://a.example") && !origins.names("http://b.example"))
        #expect(try Self.read("--cors=").origins.refusal(of: "https://a.example") != nil)
        for wrong in ["a.example", "null", "https://a.example/", "https://*.example"] {
            #expect(Self.sentence("--cors=\(wrong)").hasPrefix("--cors takes"), "\(wrong)")
        }
    }

    static let remarks = [
        (
            "--experimental-corrupt-check-time=0s",
            [
                "--experimental-corrupt-check-time is deprecated in v3.6 and will be "
                    + "decommissioned in v3.7. Use '--corrupt-check-time' instead."
            ]
        ),
        ("--experimental-corrupt-check-time=0s --compat-version=3.5", []),
        (
            "--experimental-compact-hash-check-enabled=false",
            [
                "--experimental-compact-hash-check-enabled is deprecated in v3.6 and will be "
                    + "decommissioned in v3.7. Use '--feature-gates=CompactHashCheck=false' instead."
            ]
        ),
        (
            "--max-snapshots=5",
            ["--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8."]
        ),
        (
            "--proxy=off --enable-v2 --compat-version=3.5",
            ["--proxy is deprecated in 3.5 and removed in 3.6"]
        ),
        ("--raft-read-timeout=1s", ["--raft-read-timeout increased to its minimum value, 5s"]),
        (
            "--enable-pprof --unsafe-no-fsync",
            [
                "--enable-pprof is accepted but does not apply to ternd",
                "--unsafe-no-fsync is accepted but has no effect yet",
            ]
        ),
    ]

    @Test(arguments: Self.remarks)
    func `a flag on its way out, one that was raised, and one without effect are told`(
        _ line: String,
        _ remarks: [String]
    ) throws {
        #expect(try Self.read(line).remarks == remarks)
    }

    @Test func `ETCD_VERSION asks for nothing`() throws {
        #expect(try Self.read("", ["ETCD_VERSION": "3.5.30", "ETCD_NAME": "a"]).name == "a")
    }

    @Test func `a number is a parse error exactly when the flag's type cannot hold it`() {
        let unsigned = [
            "snapshot-count", "snapshot-catchup-entries", "heartbeat-interval", "election-timeout",
            "max-snapshots", "max-wals", "max-txn-ops", "max-request-bytes", "bcrypt-cost",
        ]
        let types: [(names: [String], holds: (String) -> Bool)] = [
            (unsigned, { UInt64($0) != nil }),
            (["quota-backend-bytes", "backend-batch-limit", "max-learners"], { Int64($0) != nil }),
            (["max-concurrent-streams"], { UInt32($0) != nil }),
        ]
        let numbers = [
            "0", "-1", "\(UInt32.max)", "\(Int64.max)", "\(Int64.min)", "\(UInt64.max)",
            "1\(UInt64.max)",
        ]
        for number in numbers {
            for (names, holds) in types {
                for name in names {
                    let sentence = Self.sentence("--\(name)=\(number)")
                    let isRefused = sentence.hasPrefix("invalid value \"\(number)\" for flag")
                    #expect(isRefused != holds(number), "--\(name)=\(number): \(sentence)")
                }
            }
            // This flag is text: a number of hours, of which only 0 fits in 64 bits of nanoseconds.
            let retention = Self.sentence("--auto-compaction-retention=\(number)")
            #expect((retention == "taken") == (number == "0"), "\(number): \(retention)")
        }
    }

    @Test func `a wildcard listener advertises the host's address`() throws {
        let peers = try Self.read("--name=a --listen-peer-urls=http://0.0.0.0:3380")
        #expect(peers.advertisePeerURLs.map(\.text) == ["http://198.51.100.7:3380"])
        #expect(peers.initialCluster.text == "a=http://198.51.100.7:3380")
        let clients = try Self.read(
            "--listen-client-urls=http://[::]:3379 --advertise-client-urls=http://localhost:2379"
        )
        #expect(clients.advertiseClientURLs.map(\.text) == ["http://198.51.100.7:3379"])
        let written = try Self.read(
            "--listen-peer-urls=http://0.0.0.0:3380 --initial-advertise-peer-urls=http://b:3380"
        )
        #expect(written.advertisePeerURLs.map(\.text) == ["http://b:3380"])
        #expect(written.remarks.isEmpty)
    }

    @Test func `a joining member's URLs are those the cluster was told of`() throws {
        let cluster = "--initial-cluster=a=http://b:1,c=http://d:2 --name=c"
        let joining = try Self.read("\(cluster) --initial-cluster-state=existing")
        #expect(joining.advertisePeerURLs.map(\.text) == ["http://d:2"])
        #expect(joining.arePeerURLsWritten)
        try joining.checkInitialCluster()
        let founding = try Self.read(cluster)
        #expect(throws: ProgramError.self) { try founding.checkInitialCluster() }
        // Nothing may follow from a default, which is another member's address on many a machine.
        #expect(!founding.arePeerURLsWritten)
        let written = try Self.read("--initial-advertise-peer-urls=http://localhost:2380")
        #expect(written.arePeerURLsWritten)
    }

    @Test(arguments: ["gateway", "grpc-proxy"])
    func `etcd's other commands are not provided, and something else is`(_ command: String) {
        let sentence = Self.sentence("\(command) start --endpoints=a:1")
        #expect(sentence.hasPrefix("ternd does not provide `\(command)`: give clients the URLs"))
    }
}
