import DataDirectories

extension Command {
    /// `group` stands before its name in the example.
    static func snapshotRestore(in group: String) -> Command {
        Command(
            name: "restore",
            operands: "FILE",
            summary: "Make a member of a new cluster from a snapshot",
            details: """
                Run it for every member with the same file, --initial-cluster and token. Both ternd \
                and etcd start on the directory. One that is not empty is never written to.
                """,
            example: "\(group) restore backup.db --data-dir n1.etcd",
            options: [
                .restoredDirectory, .walDirectory, .memberName, .initialCluster, .clusterToken,
                .advertisedPeerURLs, .skipHashCheck, .bumpRevision, .markCompacted, .memoryMapSize,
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
    }
}

extension Option {
    static let walDirectory = Option(
        "wal-dir",
        .text("DIR"),
        "Where the log is, if not in the data directory."
    )
    fileprivate static let restoredDirectory = Option(
        "data-dir",
        .text("DIR"),
        "The data directory to make; NAME.etcd unless given."
    )
    fileprivate static let memberName = Option(
        "name",
        .text("NAME"),
        "Which member of the initial cluster this is.",
        standard: Restore().name
    )
    fileprivate static let initialCluster = Option(
        "initial-cluster",
        .text("LIST"),
        "The members of the new cluster, as NAME=URL with commas between.",
        standard: Restore().initialCluster
    )
    fileprivate static let clusterToken = Option(
        "initial-cluster-token",
        .text("TEXT"),
        "Goes into the new ids; one of its own keeps old members out.",
        standard: Restore().clusterToken
    )
    fileprivate static let advertisedPeerURLs = Option(
        "initial-advertise-peer-urls",
        .text("URLS"),
        "Where the other members reach this one.",
        standard: Restore().peerURLs
    )
    fileprivate static let skipHashCheck = Option(
        "skip-hash-check",
        .boolean,
        "Take a file without a hash, such as a copy of member/snap/db."
    )
    fileprivate static let bumpRevision = Option(
        "bump-revision",
        .integer,
        "Raise the revision by so much, beyond what clients have seen."
    )
    fileprivate static let markCompacted = Option(
        "mark-compacted",
        .boolean,
        "Call the raised revision compacted, which ends old watches. Goes with --bump-revision."
    )
    fileprivate static let memoryMapSize = Option(
        "initial-memory-map-size",
        .integer,
        "Has no effect: no file is mapped."
    )
}
