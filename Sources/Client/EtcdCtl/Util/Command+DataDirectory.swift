import Basics
import DataDirectories
import ReplicaCore
import StoreBasics

/// What is done to the directory of a member that does not run.
extension Command {
    static let defragOffline = Command(
        name: "defrag",
        summary: "Defragment the backend of a stopped member",
        example: "util defrag --data-dir /var/lib/tern/default",
        options: [.dataDirectory]
    ) { try Self.defragment(directory: $0.required(.dataDirectory)) }

    static func defragment(directory: String) throws(Failure) {
        do {
            let (before, after) = try Defragmentation.run(dataDirectory: directory)
            Console.note(
                "Defragmented \(directory): \(Spelling.size(before)) became \(Spelling.size(after))"
            )
        } catch {
            throw Failure("Failed to defragment etcd data[\(directory)] (\(error))")
        }
    }

    static let lastEntry = Command(
        name: "last-entry",
        summary: "Print the term and index of a stopped member's log",
        details: """
            Of a majority of the members, the one with the highest term, and then the highest \
            index, has every acknowledged write.
            """,
        example: "util last-entry --data-dir /var/lib/tern/default",
        options: [.dataDirectory, .walDirectory]
    ) { invocation in
        let wal = invocation.text(.walDirectory)
        let (cluster, term, index) = try Migration(
            dataDirectory: try invocation.required(.dataDirectory),
            walDirectory: wal.isEmpty ? nil : wal
        ).lastEntry()
        Console.print(
            #"{"clusterID":"\#(String(cluster, radix: 16))","term":\#(term),"index":\#(index)}"#
        )
    }

    static let migrate = Command(
        name: "migrate",
        summary: "Convert a data directory to another store or version",
        details: """
            --to ternd converts an etcd data directory, as ternd does at startup. --to etcd \
            converts it back. --target-version alone changes the storage version of an etcd \
            data directory.
            """,
        example: "util migrate --data-dir n1.etcd --to etcd",
        options: [
            .dataDirectory, .walDirectory, .targetStore, .targetVersion, .force, .dropV2,
            .quota,
        ]
    ) { invocation in
        let directory = try invocation.required(.dataDirectory)
        let store = try invocation.targetStore
        let version = try invocation.targetVersion(for: store)
        let wal = invocation.text(.walDirectory)
        let migration = try Migration(
            dataDirectory: directory,
            walDirectory: wal.isEmpty ? nil : wal
        )
        let backendKind = try migration.backendKind
        let dropsV2 = invocation.isOn(.dropV2)
        let leavesTernd = backendKind == .ternd || migration.isMoveToEtcdUnfinished
        guard !dropsV2 || store == .etcd && leavesTernd else {
            throw Failure.usage("--drop-v2 requires --to etcd and a ternd data directory")
        }
        guard store != .ternd else {
            if backendKind == .etcd { try Self.convertForTernd(migration, invocation) }
            return Console.note("\(directory) is for ternd")
        }
        guard store != nil || backendKind == .etcd else {
            throw Failure(
                """
                \(directory) is for ternd, which has no storage version; add --to etcd to \
                convert it
                """
            )
        }
        let isForced = invocation.isOn(.force)
        let made = try migration.toEtcd(version, isForced: isForced, dropsV2: dropsV2)
        Console.note("\(directory) is for etcd \(made.major).\(made.minor)")
    }

    private static func convertForTernd(_ migration: Migration, _ invocation: Invocation) throws {
        let given = Int(invocation.integer(.quota))
        let quota = given == 0 ? 2 << 30 : given < 0 ? Int.max : given
        var sizes = ""
        try migration.toTernd { before, after in
            sizes = "\(Spelling.size(before)) in etcd and \(Spelling.size(after)) in ternd"
            guard invocation.isGiven(.quota), after >= quota, !invocation.isOn(.force) else {
                return
            }
            throw Failure(
                "the backend takes \(sizes), so a write would exceed the quota of "
                    + "\(Spelling.size(quota)) and stop the writes of all members; raise the "
                    + "member's quota well above \(after) bytes, compact its history, or add --force"
            )
        }
        Console.note("The backend takes \(sizes)")
    }
}

extension Invocation {
    func required(_ option: Option) throws(Failure) -> String {
        // etcdutl ignores operands.
        guard self.operands.isEmpty || self.program != .ternctl && self.isGiven(option) else {
            throw .usage("\(self.name) takes no arguments; specify the directory with --data-dir")
        }
        guard self.text(option).isEmpty else { return self.text(option) }
        throw Failure("required flag(s) \"\(option.name)\" not set")
    }

    fileprivate var targetStore: BackendKind? {
        get throws(Failure) {
            guard self.isGiven(.targetStore) else { return nil }
            guard let store = BackendKind(rawValue: self.text(.targetStore)) else {
                throw .usage(
                    "--to takes ternd or etcd, not \(GoValue.quoted(self.text(.targetStore)))"
                )
            }
            return store
        }
    }

    fileprivate func targetVersion(for store: BackendKind?) throws(Failure) -> ClusterVersion? {
        guard store == nil || self.isGiven(.targetVersion) else { return nil }
        guard store != .ternd else {
            throw .usage("--target-version cannot be used with --to ternd")
        }
        let text = try self.required(.targetVersion)
        guard let version = ClusterVersion("\(text).0"), "\(version)" == "\(text).0" else {
            throw .usage(
                "wrong target version format, expected \"X.Y\", got \(GoValue.quoted(text))"
            )
        }
        let least = ClusterVersion(major: 3, minor: store == nil ? 5 : 4)
        guard version >= least else {
            throw .usage("target version \"\(text)\" not supported. Minimal \"3.\(least.minor)\"")
        }
        return version
    }
}

extension Option {
    static let dataDirectory = Option(
        "data-dir",
        .text("DIR"),
        "Data directory of a stopped member."
    )
    fileprivate static let targetStore = Option(
        "to",
        .text("STORE"),
        "Store to convert the directory for.",
        choices: ["ternd", "etcd"]
    )
    fileprivate static let targetVersion = Option(
        "target-version",
        .text("X.Y"),
        "etcd version to convert for; a version below the cluster version is rejected."
    )
    fileprivate static let dropV2 = Option(
        "drop-v2",
        .boolean,
        "Discard the v2 keys, users and roles, which prevent etcd 3.6 from starting."
    )
    fileprivate static let force = Option(
        "force",
        .boolean,
        "Convert despite a failed check of the version, the v2 data or the quota."
    )
    fileprivate static let quota = Option(
        "quota-backend-bytes",
        .integer,
        "The member's quota; --to ternd refuses data that would exceed it."
    )
}
