import Backends
import Basics
import DataDirectories
import EtcdAPI
import NIOCore
import PeerTransport
import Platform
import Raft
import ReplicaCore
import Storage
import StorePlatform

/// From a configuration and a data directory to what a member is made of.
///
/// A new member is refused before anything is made. One that ran before may be refused when its log was
/// mended and a received database took its place, which any start of that directory does.
struct MemberStart {
    let configuration: ServerConfiguration
    let logger: Logger
    let loop: any EventLoop
    let listener: PeerListener

    /// Finds the member that is there, founds a cluster, or joins one.
    func prepare() throws(ProgramError) -> MemberParts {
        do {
            try LMDBLibrary.check()
            let parts = try self.attempt()
            if parts.database.hasEarlierFormat {
                try self.migrateFormat(parts.database)
            } else {
                self.defragmentIfWorthwhile(parts.database)
            }
            return parts
        } catch let error as ProgramError {
            throw error
        } catch let error as StorageError {
            throw ProgramError(self.sentence(error))
        } catch let error as LMDBError {
            throw ProgramError(error.sentence)
        } catch {
            throw ProgramError("\(error)")
        }
    }

    private func sentence(_ error: StorageError) -> String {
        if case .disk = error { return "\(error)" }
        return "\(self.configuration.dataDirectory)/member: \(error); \(StopReason.damageRemedy)"
    }

    private func attempt() throws -> MemberParts {
        let data = self.configuration.dataDirectory
        let wal = self.configuration.walDirectory
        let free = try MemberDirectory.freeBytes(dataDirectory: data, walDirectory: wal)
        let restore = try InterruptedRestore(dataDirectory: data, walDirectory: wal)
        if let warning = try restore.check() { self.logger.warn(warning) }
        let backendKind = try BackendKind(ofDatabase: "\(data)/member/snap/db")
        if try MemberDirectory.holdsMember(dataDirectory: data, walDirectory: wal) {
            self.logger.info("server has already been initialized", .text("data-dir", data))
            if let warning = FreeSpace.warning(bytes: free, data) { self.logger.warn(warning) }
            let directory = try self.openDirectory()
            try restore.finish()
            if backendKind == .etcd { try self.takeOver(directory) }
            return try self.restart(directory)
        }
        try self.checkNoDatabaseIsLeft()
        try FreeSpace.check(bytes: free, data)
        if let warning = FreeSpace.warning(bytes: free, data) { self.logger.warn(warning) }
        let start = try self.withInitialCluster()
        return self.configuration.clusterState == .existing ? try start.join() : try start.found()
    }

    /// Without room for a second copy, the member runs on the earlier format.
    private func migrateFormat(_ database: LMDBDatabase) throws {
        // The copy of a file without checksums is larger, and the WAL needs room meanwhile.
        let needed = database.sizeInUse + database.sizeInUse / 8 + FreeSpace.leastBytes
        let free = try self.freeBytes()
        if free >= needed {
            self.logger.info(
                "migrating the backend to format 3",
                .number("bytes-in-use", database.sizeInUse)
            )
            do throws(LMDBError) {
                try database.defragment()
                return self.logger.info("migrated the backend to format 3")
            } catch {
                guard error.kind == .noSpace else { throw error }
            }
        }
        self.logger.warn(
            "not enough disk space to migrate the backend to format 3; it keeps its format "
                + "until a restart or a defragmentation finds room",
            .number("bytes-needed", needed),
            .number("bytes-free", free)
        )
    }

    /// The free space on the backend's disk.
    private func freeBytes() throws -> Int {
        try MemberDirectory.freeBytes(
            dataDirectory: "\(self.configuration.dataDirectory)/member/snap"
        )
    }

    /// A failure leaves the database as it was.
    private func defragmentIfWorthwhile(_ database: LMDBDatabase) {
        let threshold = self.configuration.bootstrapDefragMegabytes
        guard threshold > 0 else { return }
        let before = LogField.number("bytes-before", database.sizeOnDisk)
        guard (database.sizeOnDisk - database.sizeInUse) >> 20 >= threshold else {
            let used = LogField.number("bytes-in-use", database.sizeInUse)
            return self.logger.info("Skipping defragmentation", before, used)
        }
        do throws(LMDBError) {
            try database.defragment()
            let after = LogField.number("bytes-after", database.sizeOnDisk)
            self.logger.info("finished defragmenting directory", before, after)
        } catch {
            self.logger.error("failed to defragment", .text("error", error.description))
        }
    }

    // A new cluster.

    private func found() throws -> MemberParts {
        let (metadata, cluster) = try self.foundedCluster()
        try self.askOthers(metadata)
        self.logger.info(
            "starting local member",
            .id("local-member-id", metadata.nodeID),
            .id("cluster-id", metadata.clusterID),
            .text("initial-cluster", self.configuration.initialCluster.text)
        )
        return try self.create(metadata, cluster.entries, cluster.state, knownMembers: [])
    }

    private func askOthers(_ founded: WALMetadata) throws {
        // Other founders ask as well, and are not to wait for this one.
        self.listener.turnAway()
        try self.checks.mayFound(founded)
    }

    private func foundedCluster() throws -> (WALMetadata, NewCluster) {
        let (metadata, members) = self.configuration.initialCluster.identified(
            self.configuration.name,
            token: self.configuration.clusterToken
        )
        return (metadata, try NewCluster(members: members))
    }

    // An existing cluster.

    private func join() throws -> MemberParts {
        let found = try RemoteCluster.find(self.configuration, self.loop)
        self.logger.info(
            "starting local member",
            .id("local-member-id", found.ownID),
            .id("cluster-id", found.clusterID),
            .text("detail", "joining a running cluster")
        )
        return try self.create(
            WALMetadata(nodeID: found.ownID, clusterID: found.clusterID),
            [],
            HardState(),
            knownMembers: found.members
        )
    }

    private func create(
        _ metadata: WALMetadata,
        _ entries: [Entry],
        _ state: HardState,
        knownMembers: [ClusterMember]
    ) throws -> MemberParts {
        let directory = try self.openDirectory()
        let disk = FileDisk(directory)
        var steps: [DiskStep] = []
        let log = ReplicaLog(creating: metadata, entries: entries, state: state, into: &steps)
        try disk.perform(steps)
        let options = self.configuration.databaseOptions
        let database = try LMDBDatabase.open(directory.databasePath, options)
        return self.parts(metadata, directory, disk, database, log, knownMembers)
    }

    // A member that ran before.

    private func takeOver(_ directory: MemberDirectory) throws {
        let data = LogField.text("data-dir", self.configuration.dataDirectory)
        self.logger.info("migrating etcd's data directory", data)
        let index = try Migration(directory).toTernd(
            self.configuration.databaseOptions,
            learnersMax: self.configuration.learnersMax,
            program: self.configuration.compatibility.serverVersion
        ) { self.logger.warnIfNearQuota(self.configuration, before: $0, after: $1) }
        self.logger.info("migrated etcd's data directory", data, .number("applied-index", index))
        self.logger.warn(
            "after the last etcd member leaves, the cluster upgrades to this version, and "
                + "an older etcd can rejoin only after a downgrade; --compat-version=3.5 keeps "
                + "the cluster at 3.5",
            .text("version", self.configuration.compatibility.serverVersion)
        )
    }

    private func restart(_ directory: MemberDirectory) throws -> MemberParts {
        let disk = FileDisk(directory)
        guard let recovered = try Recovery.open(disk, tailOnly: true) else {
            throw ProgramError("\(directory.path) has no readable WAL")
        }
        try self.checkDatabase(of: recovered, directory)
        if let torn = recovered.tornSegment {
            self.logger.warn(
                "discarded a torn write at the end of the WAL; none of it was acknowledged"
            )
            try self.whenThereIsRoom { try disk.keepBroken(torn) }
        }
        DiskWork.perform(recovered.steps, disk, self.logger)
        var log = ReplicaLog(recovered)
        let options = self.configuration.databaseOptions
        let database = try self.whenThereIsRoom {
            try LMDBDatabase.open(
                directory.databasePath,
                options,
                migrates: false,
                skipsLargeRows: true
            )
        }
        try self.swapInReceived(log, directory, disk, database)
        let members = try log.members(over: try LMDBBackend(database))
        try self.checkDirectory(isOf: recovered.metadata.nodeID, members)
        var steps: [DiskStep] = []
        if log.lastFounding != nil, !self.configuration.forcesNewCluster {
            self.listener.turnAway()
            try self.checks.mayResumeFounding(recovered.metadata, log.origin, members)
        }
        if MemberRows.consistentIndex(try LMDBBackend(database)) == 0 {
            try self.beginAgain(&log, recovered.metadata, into: &steps)
        }
        if self.configuration.forcesNewCluster {
            let logged = try log.members(over: try LMDBBackend(database), assumingCommit: true)
            let added = logged.filter { !members.map(\.peerURLs).contains($0.peerURLs) }
            try log.goOnAlone(
                recovered.metadata.nodeID,
                peerURLs: self.configuration.advertisePeerURLs.map(\.text),
                rows: try LMDBBackend(database),
                into: &steps
            )
            try self.checks.mayGoOnAlone(recovered.metadata, members + added)
            self.logger.warn(
                "forcing restart member",
                .text(
                    "detail",
                    "as a new one-member cluster, without any writes that only others have"
                )
            )
        }
        DiskWork.perform(steps, disk, self.logger)
        self.logger.info(
            "restarting local member",
            .id("local-member-id", recovered.metadata.nodeID),
            .id("cluster-id", recovered.metadata.clusterID),
            .number("commit-index", recovered.state.commit)
        )
        return self.parts(recovered.metadata, directory, disk, database, log, [])
    }

    /// Founds the cluster once more when the process died between the log's first segment and its
    /// first hard state.
    ///
    /// The member has acknowledged nothing, and no peer would send it the bootstrap entries.
    private func beginAgain(
        _ log: inout ReplicaLog,
        _ metadata: WALMetadata,
        into steps: inout [DiskStep]
    ) throws {
        guard log.isBlank, self.configuration.clusterState != .existing else { return }
        let start = try self.withInitialCluster()
        let (founded, cluster) = try start.foundedCluster()
        guard founded == metadata else {
            // A wrong --wal-dir also gives a blank log. The advice is safe only because the caller
            // has checked that the backend has applied nothing.
            throw ProgramError(
                "the data directory has no data yet and was created for a different "
                    + "cluster than --initial-cluster describes: remove it"
            )
        }
        try start.askOthers(metadata)
        log.bootstrap(cluster.entries, cluster.state, into: &steps)
    }

    /// Makes a received database the member's own where a crash came before that.
    private func swapInReceived(
        _ log: ReplicaLog,
        _ directory: MemberDirectory,
        _ disk: FileDisk,
        _ database: LMDBDatabase
    ) throws {
        let applied = MemberRows.consistentIndex(try LMDBBackend(database))
        guard let file = log.receivedDatabase, applied < log.snapshotIndex else { return }
        let received = ReceivedDatabase(
            path: directory.path(of: file),
            databasePath: directory.databasePath,
            options: self.configuration.databaseOptions
        )
        let build = try self.whenThereIsRoom(for: Files.size(received.path) ?? 0) {
            try received.build()
        }
        try self.whenThereIsRoom { try database.install(build) }
        DiskWork.perform([.remove(file), .syncDirectory(file.directory)], disk, self.logger)
    }

    /// Repeats what a full disk keeps from being done, as a member does that runs: whoever ran before has
    /// promised to come back.
    ///
    /// After a failure it waits until `bytes` are free, since each attempt fills the disk.
    private func whenThereIsRoom<Value>(
        for bytes: Int = 0,
        _ body: () throws -> Value
    ) throws -> Value {
        var isTold = false
        while true {
            do {
                let value = try body()
                if isTold { self.logger.info("startup resumed") }
                return value
            } catch let error where Self.isWantOfRoom(error) {
                if !isTold {
                    self.logger.error(
                        "startup is waiting for disk space",
                        .text("error", "\(error)")
                    )
                }
                isTold = true
                repeat { Pause.milliseconds(500) } while try self.freeBytes() < bytes
            }
        }
    }

    private static func isWantOfRoom(_ error: any Error) -> Bool {
        switch error {
        case let error as LMDBError: error.kind == .noSpace
        case SnapshotImportError.database(let error): error.kind == .noSpace
        case let error as DiskError: error.isOutOfSpace
        default: false
        }
    }

    /// Refuses the directory of another member, which would speak for that one where nobody expects it.
    ///
    /// A default proves nothing: another member of this machine may be reached there.
    private func checkDirectory(isOf id: UInt64, _ members: [ClusterMember]) throws(ProgramError) {
        guard self.configuration.arePeerURLsWritten else { return }
        let urls = Set(self.configuration.advertisePeerURLs.map(\.text))
        guard let own = members.first(where: { $0.id == id }), urls.isDisjoint(with: own.peerURLs),
            let other = members.first(where: { !urls.isDisjoint(with: $0.peerURLs) })
        else { return }
        // A member has no name until it told the others.
        let names = [own, other].map { $0.name.isEmpty ? String($0.id, radix: 16) : $0.name }
        throw ProgramError(
            "\(self.configuration.dataDirectory) holds the data of member \(names[0]), but "
                + "--initial-advertise-peer-urls is the address of \(names[1]): start each "
                + "member with its own data directory"
        )
    }

    /// Refuses a database whose log is gone: a new log's first entries would be passed over as applied,
    /// and whoever wrote them would wait in vain.
    ///
    /// A new member makes its log first, so that no crash leaves a database alone.
    private func checkNoDatabaseIsLeft() throws(ProgramError) {
        let data = self.configuration.dataDirectory
        let path = "\(data)/member/snap/db"
        guard Files.exists(path) else { return }
        throw ProgramError(
            "no WAL found in \(self.configuration.walDirectory ?? "\(data)/member/wal") "
                + "for the database \(path): it was lost, or --wal-dir is wrong; "
                + "\(StopReason.walRemedy); if no member is left, `ternctl snapshot restore "
                + "--skip-hash-check` creates a new cluster from the database file, and loses "
                + "the writes that only the WAL had"
        )
    }

    /// Refuses a log whose beginning only the database had, before a new one is made.
    private func checkDatabase(
        of recovered: RecoveredLog,
        _ directory: MemberDirectory
    ) throws(ProgramError) {
        let index = recovered.snapshot.metadata.index
        guard index > 0, recovered.receivedDatabase == nil, !Files.exists(directory.databasePath)
        else { return }
        // An older copy is safe: the WAL is replayed over it, and one from before the WAL's start
        // is refused.
        throw ProgramError(
            "no database found in \(directory.databasePath), and the WAL starts after "
                + "entry \(index): put back this member's own copy of that file, or "
                + StopReason.damageRemedy
        )
    }

    // Parts.

    private var checks: BootstrapChecks {
        BootstrapChecks(configuration: self.configuration, logger: self.logger, loop: self.loop)
    }

    private func openDirectory() throws(PlatformError) -> MemberDirectory {
        let directory = try MemberDirectory(
            dataDirectory: self.configuration.dataDirectory,
            walDirectory: self.configuration.walDirectory
        )
        for warning in directory.warnings { self.logger.warn(warning) }
        return directory
    }

    private func parts(
        _ metadata: WALMetadata,
        _ directory: MemberDirectory,
        _ disk: FileDisk,
        _ database: LMDBDatabase,
        _ log: ReplicaLog,
        _ knownMembers: [ClusterMember]
    ) -> MemberParts {
        let timing = MemberTiming(
            heartbeatMilliseconds: self.configuration.heartbeatMilliseconds,
            electionMilliseconds: self.configuration.electionMilliseconds
        )
        return MemberParts(
            configuration: self.configuration,
            logger: self.logger,
            directory: directory,
            disk: disk,
            database: database,
            log: log,
            options: self.options(metadata, timing),
            knownMembers: knownMembers,
            tickNanoseconds: Int64(timing.tickMilliseconds) * 1_000_000
        )
    }

    private func options(_ metadata: WALMetadata, _ timing: MemberTiming) -> ReplicaOptions {
        let configuration = self.configuration
        var options = ReplicaOptions(
            memberID: metadata.nodeID,
            clusterID: metadata.clusterID,
            seed: Entropy.seed(),
            firstRequestID: (metadata.nodeID & 0xFFFF) << 48 | Entropy.seed() >> 16
        )
        options.ticksPerSecond = timing.ticksPerSecond
        options.electionTicks = timing.electionTicks
        options.heartbeatTicks = timing.heartbeatTicks
        options.preVote = configuration.preVotes
        options.snapshotCount = max(1, configuration.snapshotCount)
        options.snapshotCatchUp = configuration.snapshotCatchUpEntries
        options.snapshotsKept =
            configuration.snapshotFilesMax == 0 ? Int.max : configuration.snapshotFilesMax
        options.segmentsKept = configuration.walFilesMax == 0 ? Int.max : configuration.walFilesMax
        options.requestBytesMax = configuration.requestBytesMax
        options.operationsMax = configuration.transactionOperationsMax
        options.quotaBytes = Int(max(0, configuration.quotaBytes))
        options.commitChanges = max(1, configuration.commitChangesMax)
        options.commitTicks = timing.ticks(nanoseconds: configuration.commitInterval)
        options.compactionBatchRows = configuration.compactionBatchRows
        let pause = configuration.compactionPause
        options.compactionPauseTicks = pause == 0 ? 0 : timing.ticks(nanoseconds: pause)
        options.strictReconfiguration = configuration.checksReconfiguration
        options.redirectsWithoutLeader = configuration.redirectsWithoutLeader
        options.learnersMax = configuration.learnersMax
        // Three halves of the election timeout in whole heartbeats, in whole seconds, as in etcd.
        let heartbeats = 3 * configuration.electionTicks / 2
        let shortest = heartbeats * configuration.heartbeatMilliseconds
        options.leaseTTLMin = Int64((shortest + 999) / 1_000)
        let checkpoints = configuration.leaseCheckpointInterval
        options.leaseCheckpointTicks = checkpoints == 0 ? 0 : timing.ticks(nanoseconds: checkpoints)
        options.watchFragmentBytes = configuration.requestBytesMax
        options.watchProgressTicks = timing.ticks(nanoseconds: configuration.watchProgressInterval)
        let downgradeCheck = configuration.downgradeCheckInterval
        options.downgradeCheckTicks =
            downgradeCheck == 0 ? 0 : timing.ticks(nanoseconds: max(1, downgradeCheck))
        options.tokenTicks = timing.ticks(nanoseconds: configuration.logins.simpleLife)
        let cost = configuration.logins.bcryptCost
        options.hashPassword = { Bcrypt.hash($0, cost: cost) ?? [] }
        options.published = (
            name: configuration.name,
            clientURLs: configuration.advertiseClientURLs.map(\.text)
        )
        options.serverVersion = configuration.compatibility.serverVersion
        options.answersAs36 = configuration.compatibility != .v35
        options.isAuthStatusPublic = configuration.compatibility == .v37
        return options
    }
}

extension ServerConfiguration {
    var databaseOptions: LMDBOptions { LMDBOptions(quotaBytes: Int(self.quotaBytes)) }
}
