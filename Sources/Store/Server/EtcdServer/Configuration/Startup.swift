import Basics
import Platform
import StorePlatform

/// What the command line, the environment and the configuration file come to together.
package struct Startup: Sendable {
    package let configuration: ServerConfiguration
    /// The file everything was read from, if any.
    package let file: String?
    let remarks: [EnvironmentFlags.Remark]

    /// Puts the sources together: a file replaces everything, otherwise a flag beats a variable.
    ///
    /// `host` is asked for this machine's address when wildcards leave nothing else to advertise.
    static func read(
        _ flags: FlagValues,
        environment: [String: String],
        host: @escaping () -> String?
    ) throws(ProgramError) -> Startup {
        var file = flags["config-file"]
        if file.isEmpty { file = environment[Flag.variable(of: "config-file")] ?? "" }
        if !file.isEmpty {
            let read = try ConfigurationFile(reading: file)
            var configuration = try ServerConfiguration(read.values, isFromFile: true, host: host)
            configuration.remarks = read.remarks + configuration.remarks
            return Startup(configuration: configuration, file: file, remarks: [])
        }
        var values = flags
        let remarks = try EnvironmentFlags.apply(environment, to: &values)
        try values.refuseOldWords()
        return Startup(
            configuration: try ServerConfiguration(values, isFromFile: false, host: host),
            file: nil,
            remarks: remarks
        )
    }

    /// Reads a command line behind the program's name; nil when it asks for help or the version.
    package static func read(
        arguments: [String],
        environment: [String: String],
        host: @escaping () -> String? = DefaultRoute.address
    ) throws(ProgramError) -> Startup? {
        guard case .serve(let flags, _) = try CommandLineFlags.parse(arguments) else { return nil }
        return try self.read(flags, environment: environment, host: host)
    }

    func tell(_ logger: Logger, ignored: [String]) {
        if let file = self.file {
            logger.info(
                "loaded server configuration, other configuration command line flags and "
                    + "environment variables will be ignored if provided",
                .text("path", file)
            )
        }
        for remark in self.remarks {
            logger.write(remark.isWarning ? .warn : .info, remark.message, remark.fields)
        }
        for name in ignored {
            logger.warn("flag is no longer supported and is ignored", .text("flag", "-\(name)"))
        }
        for remark in self.configuration.remarks { logger.warn(remark) }
        logger.write(.info, "starting an etcd server", self.configuration.summary)
    }
}

extension ServerConfiguration {
    /// The main settings, under the names that etcd logs them with.
    fileprivate var summary: [LogField] {
        [
            .text("etcd-version", self.compatibility.serverVersion),
            .text("tern-version", Release.number), .text("name", self.name),
            .text("data-dir", self.dataDirectory), .text("wal-dir", self.walDirectory ?? ""),
            .flag("force-new-cluster", self.forcesNewCluster),
            .text("heartbeat-interval", "\(self.heartbeatMilliseconds)ms"),
            .text("election-timeout", "\(self.electionMilliseconds)ms"),
            .number("snapshot-count", self.snapshotCount),
            .number("max-wals", self.walFilesMax),
            .number("max-snapshots", self.snapshotFilesMax),
            .number("snapshot-catchup-entries", self.snapshotCatchUpEntries),
            .texts("initial-advertise-peer-urls", self.advertisePeerURLs.map(\.text)),
            .texts("listen-peer-urls", self.listenPeerURLs.map(\.text)),
            .texts("advertise-client-urls", self.advertiseClientURLs.map(\.text)),
            .texts("listen-client-urls", self.listenClientURLs.map(\.text)),
            .texts("listen-metrics-urls", self.listenMetricsURLs.map(\.text)),
            .number("quota-backend-bytes", self.quotaBytes),
            .number("max-request-bytes", self.requestBytesMax), .flag("pre-vote", self.preVotes),
            .number("max-learners", self.learnersMax),
            .text("v2-deprecation", self.servesV2 ? "not-yet" : "write-only"),
        ]
    }
}
