import Basics
import DataDirectories
import Platform
import StoreBasics

extension ServerConfiguration {
    /// The configuration the flags make, checked.
    ///
    /// When a file gave the flags, the advertised client URLs have their default even where the
    /// listening ones are given, as in etcd. Throws etcd's sentence about the first thing wrong.
    init(
        _ values: FlagValues,
        isFromFile: Bool,
        host: @escaping () -> String?
    ) throws(ProgramError) {
        try values.refuseContradictions()
        let compatibility = values.compatibility
        let name = values["name"]
        self.name = name
        self.dataDirectory = values["data-dir"].isEmpty ? "\(name).etcd" : values["data-dir"]
        self.walDirectory = values["wal-dir"].isEmpty ? nil : values["wal-dir"]
        self.listenPeerURLs = values.urls("listen-peer-urls")
        self.listenClientURLs = values.urls("listen-client-urls")
        self.listenClientHTTPURLs = values.urls("listen-client-http-urls")
        self.listenMetricsURLs = values.urls("listen-metrics-urls")
        let discovery = try Discovery(values)
        self.discovery = discovery
        let initialCluster = discovery == nil ? try Self.initialCluster(values) : nil
        var advertising = Advertising(values, host: host)
        self.advertisePeerURLs = advertising.peerURLs(name, initialCluster)
        self.arePeerURLsWritten = advertising.arePeerURLsWritten
        let lacksClientURLs =
            !isFromFile && values.isGiven("listen-client-urls")
            && !values.isGiven("advertise-client-urls")
        self.advertiseClientURLs = lacksClientURLs ? [] : advertising.clientURLs()
        self.initialCluster =
            initialCluster
            ?? InitialCluster([
                .init(name: name.isEmpty ? "default" : name, peerURLs: self.advertisePeerURLs)
            ])
        self.clusterState = values["initial-cluster-state"] == "existing" ? .existing : .new
        self.clusterToken = values["initial-cluster-token"]
        self.forcesNewCluster = values.boolean("force-new-cluster")
        self.heartbeatMilliseconds = values.integer("heartbeat-interval")
        self.electionMilliseconds = values.integer("election-timeout")
        self.advancesElectionTicks = values.boolean("initial-election-tick-advance")
        self.preVotes = values.boolean("pre-vote")
        self.checksReconfiguration = values.boolean("strict-reconfig-check")
        self.redirectsWithoutLeader = values.boolean("redirect-without-leader")
        self.clientThreads = Int(values["client-threads"]) ?? ClientThreads.defaultCount
        self.learnersMax = values.integer("max-learners")
        let count = values.isGiven("snapshot-count") ? values.integer("snapshot-count") : 0
        self.snapshotCount = count == 0 ? compatibility.snapshotCount : UInt64(count)
        self.snapshotCatchUpEntries = UInt64(values.integer("snapshot-catchup-entries"))
        self.snapshotFilesMax = values.integer("max-snapshots")
        self.walFilesMax = values.integer("max-wals")
        self.autoDefragInterval = values.interval("auto-defrag-interval")
        self.bootstrapDefragMegabytes = values.integer("bootstrap-defrag-threshold-megabytes")
        let quota = values.integer("quota-backend-bytes")
        self.quotaBytes = quota == 0 ? 2 << 30 : Int64(quota)
        let interval = values.nanoseconds("backend-batch-interval")
        // etcd's 100 ms would sync a second file ten times a second beside the log, and every put that
        // waits for the log at that moment would wait longer. Nothing is lost by waiting: what is not
        // in the database is in the log, and a restart applies it again.
        self.commitInterval = interval == 0 ? 5_000_000_000 : interval
        let changes = values.integer("backend-batch-limit")
        self.commitChangesMax = changes == 0 ? 10_000 : changes
        let batch = values.integer("compaction-batch-limit")
        self.compactionBatchRows = batch > 0 ? batch : 1_000
        self.compactionPause = max(0, values.nanoseconds("compaction-sleep-interval"))
        self.transactionOperationsMax = values.integer("max-txn-ops")
        // A message's length has 32 bits on the wire.
        self.requestBytesMax = min(values.integer("max-request-bytes"), Int(UInt32.max))
        let streams = UInt32(clamping: values.integer("max-concurrent-streams"))
        self.streamsMax = streams == 0 ? .max : streams
        self.keepaliveMinimum = values.nanoseconds("grpc-keepalive-min-time")
        self.keepaliveTimeout = max(0, values.nanoseconds("grpc-keepalive-timeout"))
        // Either of them at 0 turns pings off.
        self.keepaliveInterval =
            self.keepaliveTimeout == 0 ? 0 : max(0, values.nanoseconds("grpc-keepalive-interval"))
        self.reusesPort = values.boolean("socket-reuse-port")
        self.servesGateway = values.boolean("enable-grpc-gateway")
        self.servesV2 = values.boolean("enable-v2")
        self.origins = try AllowedOrigins(values.list("cors"))
        self.hosts = Self.welcome(values.list("host-whitelist"))
        self.peerReadTimeout = max(Self.peerTimeoutMin, values.nanoseconds("raft-read-timeout"))
        self.peerWriteTimeout = max(Self.peerTimeoutMin, values.nanoseconds("raft-write-timeout"))
        self.watchProgressInterval = Self.watchProgressInterval(values)
        self.downgradeCheckInterval = values.nanoseconds("downgrade-check-time")
        // etcd's interval, which no flag changes.
        self.leaseCheckpointInterval = values.hasFeature("LeaseCheckpoint") ? 300_000_000_000 : 0
        self.logins = try LoginConfiguration(values)
        self.autoCompaction = try Self.autoCompaction(values)
        self.corruptionChecks = CorruptionChecks(values)
        self.features = FeatureGates.states(in: values)
        let slowApply = values.nanoseconds("warning-apply-duration")
        self.slowApply = slowApply > 0 ? slowApply : 100_000_000
        let slowCall = values.nanoseconds("warning-unary-request-duration")
        self.slowCall = slowCall > 0 ? slowCall : 300_000_000
        self.timesCalls = values["metrics"] == "extensive"
        self.logging = try LoggingConfiguration(values)
        self.compatibility = compatibility
        self.clientEncryption = try Encryption(.client, values)
        self.peerEncryption = try Encryption(.peer, values)
        self.remarks =
            values.remarks + advertising.remarks + self.clientEncryption.remarks
            + self.peerEncryption.remarks
        try self.refuseWhatIsMissing(values)
        try self.validate()
    }

    /// The least that a peer's connection may be silent, and a write to it take, in nanoseconds:
    /// less would break streams that are well.
    static let peerTimeoutMin: Int64 = 5_000_000_000

    /// The members that are written down; nil when that is left to the name and URLs.
    private static func initialCluster(
        _ values: FlagValues
    ) throws(ProgramError) -> InitialCluster? {
        guard values.isGiven("initial-cluster"), !values["initial-cluster"].isEmpty else {
            return nil
        }
        do throws(MemberURLError) {
            return try InitialCluster(parsing: values["initial-cluster"])
        } catch {
            let text = values["initial-cluster"]
            let masked = Redaction.value(text, ofFlag: "initial-cluster")
            let reason = masked == text ? error.description : "invalid list \(masked)"
            throw ProgramError("error setting up initial cluster: \(reason)")
        }
    }

    /// A list of who is welcome; nil when everybody is, by a star or for want of a list.
    private static func welcome(_ list: [String]) -> [String]? {
        list.isEmpty || list.contains("*") ? nil : list
    }

    /// 0 stands for the default, and less than 100 ms for that.
    private static func watchProgressInterval(_ values: FlagValues) -> Int64 {
        let name = "watch-progress-notify-interval"
        let written = values.nanoseconds(name)
        return written > 0 ? max(100_000_000, written) : 600_000_000_000
    }

    /// "periodic" counts hours unless a span is written; "revision" counts revisions.
    private static func autoCompaction(
        _ values: FlagValues
    ) throws(ProgramError) -> AutoCompaction {
        let mode = values["auto-compaction-mode"]
        let retention = values["auto-compaction-retention"]
        guard mode == "periodic" || mode == "revision" else {
            throw ProgramError("unknown auto-compaction-mode \(GoValue.quoted(mode))")
        }
        let unit = mode == "periodic" ? "h" : "ns"
        let isPlain = GoValue.decimal(retention) != nil
        let written = retention.isEmpty ? "0" : retention
        guard let amount = GoValue.nanoseconds(isPlain ? written + unit : written), amount >= 0
        else {
            throw ProgramError(
                "error parsing auto-compaction-retention \(GoValue.quoted(retention)): "
                    + "expected hours, a duration such as 30m, or a number of revisions"
            )
        }
        if amount == 0 { return .off }
        return mode == "periodic" ? .periodic(amount) : .revision(amount)
    }

    /// Stops a start that would quietly be less than was asked for.
    private func refuseWhatIsMissing(_ values: FlagValues) throws(ProgramError) {
        for flag in values.changed {
            guard case .refused = flag.standing else { continue }
            throw ProgramError(
                "--\(flag.name) is not supported by ternd yet; remove it or use etcd"
            )
        }
    }
}
