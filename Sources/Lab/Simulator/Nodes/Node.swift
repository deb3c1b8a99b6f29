package import Basics
import EtcdAPI
package import MVCC
import Raft
package import ReplicaCore
package import Storage

/// A machine of the simulation with the member that runs on it: the core, its disk, its database,
/// and what its threads are doing.
///
/// `World` drives it in simulated time; the scenes of the cores' tests drive it turn by turn.
package final class Node {
    enum State: Hashable {
        case up
        /// Its process does not run, and may be started.
        case down
        /// It refused to start: it counts as dead until it is replaced.
        case dead
        /// It was removed from the cluster.
        case retired
    }

    let index: Int
    /// What faults and reports call it.
    var name: String { "n\(self.index + 1)" }
    /// Its options but for the seed and the first request's id, which are new at every start.
    let options: ReplicaOptions
    /// What its log begins with; nil for a member that joins.
    let founding: NewCluster?
    /// Whom a joining member knows from others.
    let firstMembers: [ClusterMember]
    let segmentBytes: Int

    /// The version that its process tells; see `Release`.
    var release: Release
    var state = State.down
    /// Which run of its process, or pause between two, this is; see `Event`.
    var life: UInt32 = 0
    package var core: ReplicaCore<MemoryBackend>?
    package var disk = SimulatedDisk()
    /// The database while the process does not run.
    package var rows = MemoryBackend()
    package var effects = Effects()
    var isTurnPlanned = false
    package var isPaused = false
    var held: [Event] = []
    /// How many more effects it has before it dies; the greatest number for any.
    package var fuse = Int.max
    /// What the fuse does: whether the machine loses its power.
    var fuseCutsPower = false
    /// Whether it stops in an orderly way.
    var isEnding = false
    /// Whether a fault keeps it stopped.
    var staysDown = false

    // What its threads are doing.
    package var batch: [DiskStep] = []
    package var batchNumber: UInt64?
    package var nextStep = 0
    package var cleaning: [DiskStep] = []
    package var cleaningNumber: UInt64?
    package var nextCleaning = 0
    /// The last time that it was seen to lead, where that is dangerous.
    var leaderState = LeaderState()
    var stall = StallRecord()
    var lag: LagRecord?
    /// Kept only in runs that lose a minority.
    var learnt: LearntMembership?
    /// Kept only in measured runs.
    var allegiance = Allegiance()
    var renewals = RenewalRecord()
    package var commit: UInt64?
    package var install: StoredFile?
    /// The received database that a restart finds already, while the core still reads its rows.
    var installed: MemoryBackend?

    // Its machine.
    /// The time between two of its clock's ticks, in nanoseconds of simulated time.
    var tickTime: Int64
    /// Whether its clock's next tick is planned; a pause that outlasts it leaves none.
    var isTickPlanned = false
    var lastTick: Int64 = 0
    /// How many times slower its disk is than drawn.
    var slowness: Int64 = 1
    var failsNextSync = false
    /// Until when its disk takes nothing more.
    var fullUntil: Int64 = 0
    /// Until when the syncs of its WAL hang.
    var stalledUntil: Int64 = 0
    /// The first WAL batch from this time on is torn, unless the process ends before.
    var tearTime = Int64.max
    /// Until when the commits of its backend hang.
    var backendStalledUntil: Int64 = 0
    /// The cluster's commit index when its pending WAL write began, and when its pending commit did.
    var commitIndexAtWrite: (wal: UInt64, backend: UInt64) = (0, 0)
    /// Whether its data was replaced by an empty or a restored directory.
    var hasLostData = false
    /// Whether synced data of it was destroyed.
    var isDamaged = false
    /// What happens to its data before it starts again.
    var accident: Accident?
    var copy: DataCopy?
    /// How far its log reached and its term was before it was put back to an older copy, until it has all of
    /// that again.
    var forgotten: Reach?
    /// Whether what it should have may be missing, so that it may never come back.
    var isStruck: Bool { self.isDamaged || self.accident != nil || self.forgotten != nil }
    private var lastConfiguration: Configuration?
    /// The revision it was last seen compacted at, and the entry applied then.
    var compactedRevision: Int64 = 0
    var compactedIndex: UInt64 = 0
    /// Whom it has told its core to be unreachable in this turn.
    var toldUnreachable: [Int] = []

    init(
        index: Int,
        options: ReplicaOptions,
        founding: NewCluster?,
        firstMembers: [ClusterMember],
        segmentBytes: Int,
        release: Release = .newer
    ) {
        self.release = release
        self.index = index
        self.options = options
        self.founding = founding
        self.firstMembers = firstMembers
        self.segmentBytes = segmentBytes
        self.tickTime = 1_000_000_000 / Int64(options.ticksPerSecond)
    }

    /// A machine outside of any world.
    package convenience init(options: ReplicaOptions, founding: NewCluster?, segmentBytes: Int) {
        self.init(
            index: 0,
            options: options,
            founding: founding,
            firstMembers: [],
            segmentBytes: segmentBytes
        )
    }

    var id: UInt64 { self.options.memberID }
    var isUp: Bool { self.state == .up }
    /// Who takes part, as far as it knows, or knew when its process ended.
    var configuration: Configuration? { self.core?.configuration ?? self.lastConfiguration }
    var isAwake: Bool { self.state == .up && !self.isPaused }

    package enum StartFailure: Error {
        /// The fuse ended it on the way.
        case died
        /// Its log is new, but a peer knows that it has started before.
        case lostData
        case refused(String)
    }

    /// Starts with a seed and ids of requests that are drawn.
    func start(_ random: inout SeededRandom, isKnownAsStarted: Bool) throws(StartFailure) {
        do {
            try self.start(isKnownAsStarted: isKnownAsStarted) {
                var options = self.options
                options.serverVersion = self.release.rawValue
                options.seed = random.next()
                options.firstRequestID = self.id << 48 | random.next() >> 16
                return options
            }
        } catch {
            throw error as? StartFailure ?? .refused("\(error)")
        }
    }

    /// Recovers the log and makes the core, as a process does that begins; `options` is asked once the
    /// log is open.
    ///
    /// - Throws: `StartFailure.died`, and whatever log and core refuse with.
    package func start(
        goesOnAlone: Bool = false,
        isKnownAsStarted: Bool = false,
        options: () -> ReplicaOptions
    ) throws {
        precondition(self.core == nil, "node \(self.index) runs already")
        let log = try self.openLog(goesOnAlone: goesOnAlone)
        // `ternd` asks its peers in the same cases.
        if isKnownAsStarted, log.isBlank || log.lastFounding != nil { throw StartFailure.lostData }
        self.core = try ReplicaCore(
            options: options(),
            log: log,
            store: self.rows,
            members: self.firstMembers
        )
        // Two owners of the rows would make every change of them a copy.
        self.rows = MemoryBackend()
        self.state = .up
    }

    /// Replaces its data by the restore of a backup without keys.
    func restoreBackup(with members: [ClusterMember]) {
        (self.disk, self.rows) = (SimulatedDisk(), MemoryBackend())
        let metadata = WALMetadata(nodeID: self.id, clusterID: self.options.clusterID)
        var steps: [DiskStep] = []
        do {
            try ReplicaLog.restore(
                metadata,
                members: members,
                rows: &self.rows,
                segmentBytes: self.segmentBytes,
                into: &steps
            )
            for step in steps { try self.disk.perform(step) }
        } catch {
            preconditionFailure("a restore into an empty directory failed: \(error)")
        }
        self.rows.seal()
        self.rows.commit()
    }

    private func openLog(goesOnAlone: Bool) throws -> ReplicaLog {
        var steps: [DiskStep] = []
        var log: ReplicaLog
        let recovered = try Recovery.open(
            self.disk,
            segmentBytes: self.segmentBytes,
            tailOnly: true
        )
        if let recovered {
            try self.perform(recovered.steps)
            log = ReplicaLog(recovered)
            if log.isBlank, let founding = self.founding {
                log.bootstrap(founding.entries, founding.state, into: &steps)
            }
        } else {
            log = ReplicaLog(
                creating: WALMetadata(nodeID: self.id, clusterID: self.options.clusterID),
                entries: self.founding?.entries ?? [],
                state: self.founding?.state ?? HardState(),
                segmentBytes: self.segmentBytes,
                into: &steps
            )
        }
        if let file = log.receivedDatabase,
            MemberRows.consistentIndex(self.rows) < log.snapshotIndex
        {
            self.rows = try MemoryBackend(exported: self.disk.contents(of: file))
            try self.perform([.remove(file), .syncDirectory(file.directory)])
        }
        if goesOnAlone { try log.goOnAlone(self.id, peerURLs: [], rows: self.rows, into: &steps) }
        try self.perform(steps)
        return log
    }

    private func perform(_ steps: [DiskStep]) throws {
        for step in steps {
            guard self.fuse > 0 else { throw StartFailure.died }
            if self.fuse != .max { self.fuse -= 1 }
            try self.disk.perform(step)
        }
    }

    /// Gives the core the database that it asked for.
    package func installDatabase() throws {
        guard let core = self.core, let file = self.install else { return }
        self.install = nil
        let rows = try MemoryBackend(exported: self.disk.contents(of: file))
        core.databaseInstalled(rows)
        self.installed = rows
        try self.disk.perform([.remove(file), .syncDirectory(file.directory)])
    }

    /// Ends a turn of the core, and takes its effects.
    package func flush(_ core: ReplicaCore<MemoryBackend>, holdsWrites: Bool = false) {
        core.flush(into: &self.effects, holdsWrites: holdsWrites)
        if let rows = self.installed, core.appliedIndex >= MemberRows.consistentIndex(rows) {
            self.installed = nil
        }
    }

    /// The database's thread is done with its commit.
    package func finishCommit() {
        guard let core = self.core, let number = self.commit else { return }
        self.commit = nil
        core.keyspace.store.commit()
        core.commitDone(number)
    }

    /// Ends the process without a word; without power the machine loses what was not synced.
    package func crash(cutsPower: Bool, _ random: inout SeededRandom) {
        if let core = self.core {
            // A commit on its way is one transaction: it is there as a whole, or not at all.
            if self.commit != nil, random.chance(0.5) { core.keyspace.store.commit() }
            self.rows = self.installed ?? core.keyspace.store
            self.lastConfiguration = core.configuration
            self.installed = nil
            self.core = nil
            self.rows.crash()
        }
        if cutsPower { self.disk = self.disk.crashed(&random) }
        if self.state == .up { self.state = .down }
        self.life &+= 1
        self.effects = Effects()
        self.isTurnPlanned = false
        self.isPaused = false
        self.held.removeAll()
        self.fuse = .max
        self.isEnding = false
        self.batch = []
        self.batchNumber = nil
        self.cleaning = []
        self.cleaningNumber = nil
        self.commit = nil
        self.install = nil
        self.failsNextSync = false
        self.tearTime = .max
        self.renewals = RenewalRecord()
    }
}

/// The version of a member's program.
///
/// A cluster behaves as the oldest of its members, and no member may be older than its cluster.
enum Release: String {
    case older = "3.5.0"
    case newer = "3.6.0"
}
