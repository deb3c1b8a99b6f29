import DataDirectories

extension Command {
    /// `group` stands before its name in the example.
    static func snapshotRestore(in group: String) -> Command {
        Command(
            name: "restore",
            abbreviation: "r",
            operands: "FILE",
            summary: "Restore a member of a new cluster from a snapshot",
            details: """
                Run it for every member with the same file, --initial-cluster and token. \
                Both ternd and etcd can start on the result, but etcd 3.6 refuses v2 keys. A \
                non-empty directory is never modified.
                """,
            example: "\(group) restore backup.db --data-dir n1.etcd",
            options: [
                .restoredDirectory, .walDirectory, .memberName, .initialCluster, .clusterToken,
                .advertisedPeerURLs, .skipHashCheck, .bumpRevision, .markCompacted, .memoryMapSize,
                .disarmAlarms,
            ],
            isOffline: true
        ) { invocation in
            let path = try invocation.one("snapshot restore requires exactly one argument")
            let restore = try Restore(invocation)
            let line = ProgressLine("Restoring \(path)")
            defer { line.end() }
            let made = try await Interruption.cancelling {
                try restore.run(from: path) {
                    try Task.checkCancellation()
                    line.show(Int($0 * 100), of: 100)
                }
            }
            line.end()
            Console.note(
                "Restored member \(String(made.memberID, radix: 16)) of cluster"
                    + " \(String(made.clusterID, radix: 16)) in \(made.dataDirectory)"
            )
        }
    }
}

extension Restore {
    fileprivate init(_ invocation: Invocation) throws(Failure) {
        self.init()
        guard let bump = UInt64(exactly: invocation.integer(.bumpRevision)) else {
            throw Failure("--bump-revision cannot lower the revision")
        }
        guard (bump > 0) == invocation.isOn(.markCompacted) else {
            throw .usage(
                "--mark-compacted required if --bump-revision > 0, and not allowed otherwise"
            )
        }
        self.revisionBump = bump
        self.name = invocation.text(.memberName)
        self.dataDirectory = invocation.text(.restoredDirectory)
        self.walDirectory = invocation.text(.walDirectory)
        self.initialCluster = invocation.text(.initialCluster)
        self.clusterToken = invocation.text(.clusterToken)
        self.peerURLs = invocation.text(.advertisedPeerURLs)
        self.checksHash = !invocation.isOn(.skipHashCheck)
        self.disarmsAlarms = invocation.isOn(.disarmAlarms)
    }
}

extension Option {
    fileprivate static let disarmAlarms = Option(
        "disarm-alarms",
        .boolean,
        "Leave out the alarms of the snapshot, such as NOSPACE."
    )
    static let walDirectory = Option(
        "wal-dir",
        .text("DIR"),
        "Dedicated WAL directory."
    )
    fileprivate static let restoredDirectory = Option(
        "data-dir",
        .text("DIR"),
        "Data directory to create; NAME.etcd by default."
    )
    fileprivate static let memberName = Option(
        "name",
        .text("NAME"),
        "Name of this member in --initial-cluster.",
        standard: Restore().name
    )
    fileprivate static let initialCluster = Option(
        "initial-cluster",
        .text("LIST"),
        "Members of the new cluster, as comma-separated NAME=URL pairs.",
        standard: Restore().initialCluster
    )
    fileprivate static let clusterToken = Option(
        "initial-cluster-token",
        .text("TEXT"),
        "Token from which the new IDs are derived; a unique one keeps old members out.",
        standard: Restore().clusterToken
    )
    fileprivate static let advertisedPeerURLs = Option(
        "initial-advertise-peer-urls",
        .text("URLS"),
        "Comma-separated peer URLs of this member.",
        standard: Restore().peerURLs
    )
    fileprivate static let skipHashCheck = Option(
        "skip-hash-check",
        .boolean,
        "Accept a file without a hash, such as a copy of member/snap/db."
    )
    fileprivate static let bumpRevision = Option(
        "bump-revision",
        .integer,
        "Increase the revision by this amount, past any that clients have seen."
    )
    fileprivate static let markCompacted = Option(
        "mark-compacted",
        .boolean,
        "Mark the new revision as compacted, which cancels old watches. Requires --bump-revision."
    )
    fileprivate static let memoryMapSize = Option(
        "initial-memory-map-size",
        .integer,
        "Ignored: no file is memory-mapped."
    )
}
