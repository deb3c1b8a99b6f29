package import Backends
import MVCC
import Platform
package import ReplicaCore
import Storage

/// Moves the directory of a member that does not run from one store to the other.
///
/// Log and snapshot files are the same for both and stay; so does every entry that only the log has. The
/// database is written anew beside the old one, which is not touched, and takes its name by one rename
/// when it is durable. A crash at any point leaves a whole directory of the one store or of the other.
package struct Migration {
    let directory: MemberDirectory
    let disk: FileDisk

    package init(_ directory: MemberDirectory) {
        self.directory = directory
        self.disk = FileDisk(directory)
    }

    /// Opens a data directory, in which nothing is made.
    package init(dataDirectory: String, walDirectory: String? = nil) throws {
        let path = "\(dataDirectory)/member/snap/db"
        guard Files.exists(path) else { throw DataError("stat \(path): no such file or directory") }
        guard
            try MemberDirectory.holdsMember(
                dataDirectory: dataDirectory,
                walDirectory: walDirectory
            )
        else {
            let place = walDirectory ?? "\(dataDirectory)/member/wal"
            throw DataError("no WAL found in \(place); set --wal-dir to the member's WAL directory")
        }
        self.init(try MemberDirectory(dataDirectory: dataDirectory, walDirectory: walDirectory))
    }

    package var backendKind: BackendKind {
        get throws { try BackendKind(ofDatabase: self.directory.databasePath) }
    }

    /// Makes etcd's directory `ternd`'s.
    ///
    /// - Parameters:
    ///   - options: Of the new database.
    ///   - learnersMax: How many learners the cluster takes.
    ///   - program: The version that is to run there, which is refused if the cluster has left it behind.
    ///   - checkSizes: Gets the bytes of etcd's database and of the new one, and may throw to keep etcd's.
    /// - Returns: The last entry that the database has applied.
    /// - Throws: When etcd runs there, its files are damaged, or there is no room for a second database.
    @discardableResult
    package func toTernd(
        _ options: LMDBOptions = LMDBOptions(),
        learnersMax: Int = 1,
        program: String? = nil,
        checkSizes: (_ before: Int, _ after: Int) throws -> Void = { _, _ in }
    ) throws -> UInt64 {
        let path = self.directory.databasePath
        let own = try DatabaseRows(path, isShared: false)
        defer { self.directory.returnToOwner(); withExtendedLifetime(own) {} }
        let build: LMDBBuild
        let index: UInt64
        let received: StoredFile?
        do {
            if let stored = MemberRows.storageVersion(own), stored.release > Self.newest {
                throw DataError(
                    "the database has storage version \(stored) and must be downgraded first"
                )
            }
            let recovered = try self.recover()
            let log = ReplicaLog(recovered)
            received = log.receivedDatabase
            var rows = try self.newest(own, log)
            index = MemberRows.consistentIndex(rows)
            try self.checkLogIsRestored(recovered, applied: index)
            try log.adopt(&rows, learnersMax: learnersMax)
            if let program { try ClusterModel(rows: rows).check(program: program) }
            LMDBDatabase.removeLeftovers(beside: path)
            build = try rows.build(beside: path, options)
            try checkSizes(rows.bytes, build.sizeOnDisk)
            if recovered.wasTorn { try self.repair(recovered) }
        } catch {
            throw DataError("\(error); \(self.directory.path) is still in etcd's format")
        }
        try own.retireFile { try build.install(at: path) }
        if let received { try self.disk.perform([.remove(received), .syncDirectory(.snap)]) }
        return index
    }

    /// Makes the directory etcd's, or changes what one of etcd's says of its form.
    ///
    /// - Parameters:
    ///   - target: The version that is to run there; without one, that which the cluster behaves as.
    ///   - isForced: Whether a version that would refuse the directory is written all the same.
    ///   - dropsV2: Whether the keys, users and roles of the v2 API are given up, as etcd 3.6 demands.
    /// - Returns: The oldest version of etcd that the directory is for.
    /// - Throws: When a member runs there, its files are damaged, or that version would refuse them.
    @discardableResult
    package func toEtcd(
        _ target: ClusterVersion?,
        isForced: Bool = false,
        dropsV2: Bool = false
    ) throws -> ClusterVersion {
        var rows = try DatabaseRows(self.directory.databasePath, isShared: false)
        defer { self.directory.returnToOwner() }
        let recovered = try self.recover()
        try ReplicaLog(recovered).check(belongsTo: rows)
        // The received database is in ternd's format too.
        if rows.database != nil, recovered.receivedDatabase != nil,
            MemberRows.consistentIndex(rows) < ReplicaLog(recovered).snapshotIndex
        {
            throw DataError(
                "the member stopped while it installed a snapshot; start it once, and try again"
            )
        }
        let stored = MemberRows.storageVersion(rows)
        let cluster = try ClusterModel(rows: rows)
        let versions = [try ReplicaLog(recovered).newestVersion(), cluster.version]
        let needed = versions.compactMap { $0?.release }.reduce(Self.oldest, max)
        let lowered = cluster.downgrade.isEnabled ? cluster.version?.release : nil
        let version = target ?? lowered ?? needed
        if !isForced { try Self.check(version, needed, lowered: lowered) }
        MemberRows.write(storage: version, to: &rows)
        let isTernds = rows.database != nil
        // An interrupted move may have installed etcd's database and kept the v2 keys.
        guard isTernds || dropsV2 else {
            if MemberRows.storageVersion(rows) != stored { try rows.replaceFile() }
            try self.finishMoveToEtcd()
            return version
        }
        var (log, steps) = (ReplicaLog(recovered), [DiskStep]())
        do {
            let strictest = isForced && !dropsV2 ? Self.oldest : version
            try log.settleV2(for: strictest, dropsKeys: dropsV2, rows: rows, into: &steps)
        } catch {
            let state = isTernds ? "is still in ternd's format" : "keeps its v2 keys"
            throw DataError("\(self.directory.path) \(state): \(error)")
        }
        // etcd repairs less of a torn log, and takes the room for a next segment as it finds it.
        try self.repair(recovered)
        try self.disk.perform(steps)
        try rows.replaceFile()
        try self.finishMoveToEtcd()
        return version
    }

    /// Whether the last step of `toEtcd` is still to be done.
    package var isMoveToEtcdUnfinished: Bool { Files.exists(self.readersPath) }

    /// LMDB's lock file, which goes only after etcd's database is durably in place.
    private var readersPath: String { "\(self.directory.databasePath)-lock" }

    private func finishMoveToEtcd() throws {
        guard self.isMoveToEtcdUnfinished else { return }
        try self.disk.perform(.syncDirectory(.snap))
        try Files.remove(self.readersPath)
    }

    private static let oldest = ClusterVersion(major: 3, minor: 4)
    private static let newest = ClusterVersion.v37

    private static func check(
        _ version: ClusterVersion,
        _ needed: ClusterVersion,
        lowered: ClusterVersion?
    ) throws {
        guard version <= Self.newest else {
            throw DataError("cannot create migration plan: version \"\(version)\" is not supported")
        }
        guard version < needed else { return }
        if let lowered, lowered <= version {
            throw DataError(
                "cannot downgrade storage: the member stopped before it saved a snapshot "
                    + "as \(lowered), and its WAL requires \(needed); start it again, and stop "
                    + "it once it serves clients"
            )
        }
        throw DataError(
            "cannot downgrade storage: the cluster version is \(needed), which etcd "
                + "\(version.major).\(version.minor) rejects; run `ternctl downgrade enable "
                + "\(needed.major).\(max(1, needed.minor) - 1)` on the running cluster, or "
                + "restore a snapshot, which loses the writes since it was saved"
        )
    }

    func recover() throws -> RecoveredLog {
        try self.checkLogIsIdle()
        let found: RecoveredLog?
        do { found = try Recovery.open(PaddedLog(self.disk)) } catch {
            let problem = "\(self.directory.path): \(error)"
            guard case .damaged = error else { throw DataError(problem) }
            throw DataError(damage: problem, in: self.directory.databasePath)
        }
        guard let found else { throw DataError("\(self.directory.path) has no WAL") }
        return found
    }

    /// Repairs the log as any start would, in a way that both stores can read.
    private func repair(_ recovered: RecoveredLog) throws {
        if let torn = recovered.tornSegment { try self.disk.keepBroken(torn) }
        try self.disk.perform(recovered.steps)
    }

    /// The database that the log goes on from: a received one, if etcd ended before that became its own.
    private func newest(_ own: DatabaseRows, _ log: ReplicaLog) throws -> DatabaseRows {
        var rows = own
        if MemberRows.consistentIndex(own) < log.snapshotIndex, let file = log.receivedDatabase {
            rows = try DatabaseRows(self.directory.path(of: file))
        }
        let index = MemberRows.consistentIndex(rows)
        try rows.confirm()
        guard index >= log.snapshotIndex else {
            throw DataError(
                "\(rows.path) has applied entry \(index), but the WAL starts after entry "
                    + "\(log.snapshotIndex): restore the newer database, or "
                    + "\(StopReason.replacement)"
            )
        }
        return rows
    }
}

extension DatabaseRows {
    /// Takes the rows of etcd's file, and the changes, into a database that is still to be installed.
    fileprivate func build(beside database: String, _ options: LMDBOptions) throws -> LMDBBuild {
        let build = try SnapshotImport.build(from: self.path, beside: database, options)
        let backend = try LMDBBackend(build)
        for bucket in Bucket.allCases {
            for (key, value) in self.changes[bucket.bytes, default: []] {
                if let value {
                    backend.put(bucket, key.span, value.span)
                } else {
                    backend.delete(bucket, key.span)
                }
            }
        }
        try build.amend(backend.seal())
        return build
    }
}
