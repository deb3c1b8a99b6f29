import Access
import Basics
public import EtcdAPI
public import MVCC
import Raft
import Storage
import V2

#if PlantedBugs
import PlantedBugs
#endif

/// One whole member of a cluster without its clock, disk and network: inputs in, effects out.
///
/// The shell feeds it by plain calls, which only take note, and ends each turn of its loop with
/// `flush`, whose effects it carries out. The same inputs in the same order give the same effects on
/// every machine. One thread owns it.
///
/// Order of durability, which the effects keep by themselves if the shell does what they say:
///
/// 1. A vote, a request for votes and the acknowledgement of an entry leave after the batch that
///    they depend on is durable: they are among the messages of a later flush than its `disk`. A
///    leader's entries leave beside its own batch, and it counts itself when that is done.
/// 2. An entry is applied when it is committed and durable here, and its client is answered then.
/// 3. Rows and the consistent index that speaks of them are in the same commit; the core names
///    commits, in their order. Entries at or below that index change no row after a restart, and
///    the raft configuration and the v2 store all the same.
/// 4. A snapshot of this member's own is written when the commit that covers it is durable; the log
///    and what is in memory of it are cut afterwards, below it.
/// 5. A received snapshot: its database is durable before `receive`, then its file and its mark in
///    the log are, then `install` makes the database this member's. What acknowledges it, and
///    everything behind it, waits for that. Membership and consistent index come in it.
///
/// What an entry does depends on the entry and the rows: size, clock and configuration of a member
/// decide only what it proposes. Reads, leases' ends and keep-alives wait for a round of the quorum
/// that began after they came.
///
/// A turn is short however much is asked for: long ranges, hashes, the rows that a compaction deletes
/// and the keyspace of a received database take many turns, with other inputs in between.
/// Transactions and deletions are not cut: the log puts each between two others.
///
/// Requests wait `ReplicaOptions.requestTicks` at most. A proposal stays with its member until a
/// leader is known, so that an election costs clients time and no errors; one that was given to a leader
/// which then lost its place may be lost with it, and ends soon with an unknown outcome.
public final class ReplicaCore<Store: Backend> {
    let options: ReplicaOptions
    let originAtStart: LogOrigin
    /// The keyspace: the shell seals and commits its `store`, and drains its `watchMessages`.
    public let keyspace: Keyspace<Store>
    var raft: RawNode<MemoryLog>
    /// Members, versions and alarms as of `appliedIndex`; after a restart as of the rows.
    public internal(set) var cluster: ClusterModel
    /// Members while entries at or below the consistent index are applied again: it decides which
    /// changes of configuration count, as it did the first time.
    var replayed: ClusterModel?
    /// Whether it has no vote; a learner serves no linearizable request.
    public internal(set) var isLearner = false
    /// The last entry that was applied, or applied again, and its term.
    public internal(set) var appliedIndex: UInt64
    var appliedTerm: UInt64

    /// The ticks counted so far.
    var now: UInt64 = 0
    /// Whether time has passed since the last look at who waits too long.
    var checksDeadlines = false

    // Its parts. Each keeps to itself; what joins them to each other and to raft is in the extensions.
    var log: LogWriting
    var commits: Commits
    var snapshots: Snapshots<Store>
    var proposals: Proposals
    var reads = PendingReads()
    var chores = Chores()
    var leadership = Leadership()
    var peers: Peers
    var permissions: Permissions
    var v2: V2Keys
    public internal(set) var counts = ReplicaCounts()

    /// What the next flush gives away.
    var out = Effects()
    /// The answers of the next flush.
    var answers = WireWriter()
    /// Takes the answers that nobody waits for.
    var scratch = WireWriter()
    /// The header of answers, without the revision.
    public internal(set) var header: ResponseHeader
    /// Whether something was fed since the last flush.
    public internal(set) var wantsTurn = true
    /// Whether it stopped: it takes nothing in any more.
    public internal(set) var isStopped = false

    /// Starts a member.
    ///
    /// - Parameters:
    ///   - options: How it behaves; they must be valid.
    ///   - log: Its log.
    ///   - store: Its rows, at or above the log's snapshot.
    ///   - members: Whom a joining member knows from others.
    /// - Throws: `ReplicaStartError` when log and rows do not belong together.
    public init(
        options: ReplicaOptions,
        log: ReplicaLog,
        store: Store,
        members: [ClusterMember] = []
    ) throws(ReplicaStartError) {
        if let problem = options.validate() { preconditionFailure(problem) }
        let metadata = log.snapshot.metadata
        let index = Self.consistentIndex(of: store, behind: metadata)
        let term = MemberRows.term(store, beside: metadata)
        guard index >= metadata.index else {
            throw ReplicaStartError(
                "failed to find database snapshot file (snap: snapshot file doesn't exist): "
                    + "the database has applied entry \(index), but the WAL starts after entry "
                    + "\(metadata.index): restore the newer database, or "
                    + "\(StopReason.replacement)"
            )
        }
        self.options = options
        self.originAtStart = log.origin
        self.keyspace = try Self.keyspace(of: store, options)
        do throws(ClusterError) {
            self.cluster = try ClusterModel(rows: store)
            self.permissions = Permissions(
                accounts: try Accounts(rows: store),
                tokens: SimpleTokens(lifeTicks: options.tokenTicks)
            )
            try self.cluster.check(program: options.serverVersion)
            let (keys, members) = try V2Keys.read(log.snapshot)
            self.v2 = V2Keys(store: keys)
            self.replayed = index > metadata.index ? members : nil
        } catch {
            throw ReplicaStartError("\(error)")
        }
        // A received database may be ahead of its log, and the others send what lies between. So may one
        // whose log lost its end: that nobody leads without what was applied is for `witnessed`.
        let last = log.entries.last?.index ?? metadata.index
        let hasOthers = self.cluster.members.contains { $0.id != options.memberID && !$0.isLearner }
        guard index <= last || metadata.index > 0 && hasOthers else {
            throw ReplicaStartError(
                "the database has applied entry \(index), but the WAL ends at entry "
                    + "\(last): it was partly lost, or belongs to another member; "
                    + StopReason.walRemedy
            )
        }
        self.cluster.learnersMax = options.learnersMax
        self.replayed?.learnersMax = options.learnersMax
        self.appliedIndex = metadata.index
        self.appliedTerm = metadata.term
        let state = log.state(applied: index, term: term)
        self.raft = Self.raft(options, log, state, (index, term))
        self.log = LogWriting(log, state, options)
        self.commits = Commits(index: index, term: term)
        self.snapshots = Snapshots(index: metadata.index)
        // It may have ended between the lowered version and the snapshot that follows it.
        self.snapshots.isWanted = self.cluster.downgrade.isEnabled
        self.proposals = Proposals(firstID: options.firstRequestID)
        self.peers = Peers(firstMembers: members)
        self.header = ResponseHeader(
            clusterID: options.clusterID,
            memberID: options.memberID,
            raftTerm: state.term
        )
        self.keyspace.watchHeader = self.header
        self.noteOwnRole()
    }

    private static func consistentIndex(
        of store: Store,
        behind snapshot: SnapshotMetadata
    ) -> UInt64 {
        let index = MemberRows.consistentIndex(store)
        #if PlantedBugs
        if PlantedBug.appliedTwice.isAlive, index > snapshot.index { return index - 1 }
        #endif
        return index
    }

    private static func keyspace(
        of store: Store,
        _ options: ReplicaOptions
    ) throws(ReplicaStartError) -> Keyspace<Store> {
        do throws(RowFault) {
            return try Keyspace(
                checking: store,
                leases: LeaseSettings(
                    ticksPerSecond: UInt64(options.ticksPerSecond),
                    ttlMin: options.leaseTTLMin,
                    retryTicks: UInt64(3 * options.ticksPerSecond),
                    checkpointTicks: options.leaseCheckpointTicks
                ),
                watches: WatchSettings(
                    fragmentBytes: options.watchFragmentBytes,
                    progressTicks: options.watchProgressTicks
                )
            )
        } catch {
            throw ReplicaStartError("the database is damaged: \(error); \(StopReason.replacement)")
        }
    }

    /// Looks up whether this member has a vote: every request asks.
    func noteOwnRole() {
        self.isLearner = self.members.first { $0.id == self.id }?.isLearner ?? false
    }

    private static func raft(
        _ options: ReplicaOptions,
        _ log: ReplicaLog,
        _ state: HardState,
        _ witnessed: (index: UInt64, term: UInt64)
    ) -> RawNode<MemoryLog> {
        var settings = RawNodeOptions(id: options.memberID, seed: options.seed)
        settings.electionTicks = options.electionTicks
        settings.heartbeatTicks = options.heartbeatTicks
        settings.preVote = options.preVote
        settings.uncommittedBytesMax = options.proposedBytesMax
        settings.appendBytesMax = options.appendBytesMax
        settings.applied = log.snapshotIndex
        settings.witnessed = witnessed
        let snapshot = log.snapshotIndex > 0 ? log.snapshot : nil
        return RawNode(
            options: settings,
            store: MemoryLog(snapshot: snapshot, entries: log.entries),
            hardState: state,
            confState: log.snapshot.metadata.confState
        )
    }

    // What it is.

    public var id: UInt64 { self.options.memberID }
    /// The leader, 0 while none is known.
    public var leader: UInt64 { self.raft.leader }
    public var term: UInt64 { self.raft.term }
    /// Whether this member leads, as far as it knows.
    public var isLeader: Bool { self.raft.role == .leader }
    public var commitIndex: UInt64 { self.raft.commitIndex }
    /// The proposals that Raft has not taken, and the entries that it has not committed.
    public var writeCounts: (waiting: Int, uncommitted: Int) {
        (
            self.proposals.queue.count + self.proposals.held.entryCount,
            Int(self.raft.lastIndex - self.raft.commitIndex)
        )
    }
    /// Whether a received snapshot is taking the place of the log and the database.
    ///
    /// Until it is done, another one should be refused: its database may have the same name.
    public var isInstallingSnapshot: Bool { self.raft.pendingSnapshotIndex != nil }
    /// How many clients' proposals wait to be applied, and how many were given up.
    public var proposalCounts: (pending: Int, failed: Int) {
        (self.proposals.pending.openCount, self.proposals.pending.givenUpCount)
    }
    public var revision: Int64 { self.keyspace.currentRevision }
    /// The members, as far as this one knows.
    public var members: [ClusterMember] {
        self.cluster.members.isEmpty ? self.peers.firstMembers : self.cluster.members
    }
}
