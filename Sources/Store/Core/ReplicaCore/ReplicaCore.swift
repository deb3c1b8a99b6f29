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

/// One cluster member, like etcd's `EtcdServer`, as a deterministic state machine without clock,
/// disk or network.
///
/// The server, or the simulator in its place, passes inputs as method calls. It ends each iteration
/// of its event loop with `flush`, and performs the returned effects. The same inputs in the same
/// order produce the same effects on every machine. One thread owns the core.
///
/// A write is proposed to `Raft` in `Requests/ReplicaCore+Proposals`, reaches the WAL in `ReplicaCore+Flush`, and is
/// applied to the keyspace and answered in `ReplicaCore+Apply`. In `ternd`, `Member` in `Store/Server/EtcdServer`
/// feeds the core from its ports, and performs the effects on its files and sockets.
///
/// If the server performs the effects as documented, these ordering rules hold:
///
/// 1. MsgVote, MsgVoteResp and MsgAppResp are sent only after the WAL batch that they depend on is
///    durable, so a later flush returns them. A leader sends entries in parallel with its own WAL
///    write, and counts towards the quorum once that completes.
/// 2. An entry is applied, and its client gets a response, once it is committed and locally
///    durable.
/// 3. The consistent index is committed atomically with the backend writes that it covers; the core
///    starts and numbers these commits. After a restart, entries at or below that index skip the
///    backend, but still update the Raft configuration and the v2 store.
/// 4. A local snapshot is saved only after the backend commit that covers it is durable. Only then
///    is the WAL purged and the in-memory log compacted, but see `compactAheadOfSnapshot`.
/// 5. A received snapshot's database is durable before `receive`. Next its snapshot file and WAL
///    record are persisted, and then `install` replaces the backend, including membership and
///    consistent index. Acknowledgements of the snapshot and of all later writes wait for that.
///
/// The effect of an entry depends only on the entry and the replicated state. A member's database
/// size, clock and options affect only what it proposes; `ReplicaOptions` lists the exceptions.
/// Linearizable reads, lease expiry and keep-alives each wait for a ReadIndex round that started
/// after them.
///
/// Each flush does bounded work. Large ranges, hashes, physical compaction and rebuilding a
/// received keyspace take many flushes, interleaved with other inputs. Write transactions and
/// deletions are never split, because entries apply atomically in log order.
///
/// Requests time out after `ReplicaOptions.requestTicks`. Proposals are queued while there is no
/// leader, so an election delays clients instead of failing them. A proposal sent to a leader that
/// is then deposed may be lost, and fails early with an unknown outcome.
public final class ReplicaCore<Store: Backend> {
    let options: ReplicaOptions
    let originAtStart: LogOrigin
    /// The keyspace: the server seals and commits its `store`, and drains its `watchMessages`.
    public let keyspace: Keyspace<Store>
    var raft: RawNode<MemoryLog>
    /// The cluster metadata as of `appliedIndex` or, during replay, as of the consistent index.
    public internal(set) var cluster: ClusterModel
    /// The cluster metadata as of `appliedIndex` while entries up to the consistent index are
    /// replayed; otherwise nil.
    ///
    /// It makes replay accept and reject the same configuration changes as the first time.
    var replayed: ClusterModel?
    /// A learner serves no linearizable request.
    public internal(set) var isLearner = false
    /// The index and term of the last entry that was applied or replayed.
    public internal(set) var appliedIndex: UInt64
    var appliedTerm: UInt64

    /// The logical clock, in ticks since the start.
    var now: UInt64 = 0
    /// Whether a tick has passed since requests were last checked for timeouts.
    var checksDeadlines = false

    // Independent components; the extensions connect them to each other and to Raft.
    var log: LogWriting
    var commits: Commits
    var snapshots: Snapshots<Store>
    var proposals: Proposals
    var reads = PendingReads()
    var longRequests = LongRequests()
    var leadership = Leadership()
    var peers: Peers
    var permissions: Permissions
    var v2: V2Keys
    public internal(set) var counts = ReplicaCounts()

    /// The effects that the next flush returns.
    var out = Effects()
    /// The encoded responses that the next flush returns.
    var answers = WireWriter()
    /// A scratch buffer for the responses to entries that no local client waits for.
    var scratch = WireWriter()
    /// The response header, without the revision.
    public internal(set) var header: ResponseHeader
    /// Whether there is new input or work, so that the server should call `flush`.
    public internal(set) var wantsTurn = true
    /// Once true, the member ignores messages and ticks, and refuses requests.
    public internal(set) var isStopped = false

    /// Starts a member.
    ///
    /// - Parameters:
    ///   - options: Must pass `validate()`.
    ///   - log: The recovered or newly created log.
    ///   - store: The backend, whose consistent index must be at least the snapshot index.
    ///   - members: For a joining member, the membership fetched from its peers.
    /// - Throws: `ReplicaStartError` if the log and the backend are unusable or do not match.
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
        // The backend may be ahead of the WAL if it came with a snapshot, or if the WAL lost its
        // tail. The leader then resends the missing entries. Meanwhile `witnessed` keeps this
        // member from helping to elect a leader that lacks them.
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
        // The member may have stopped after lowering the cluster version, but before the snapshot
        // that must follow.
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

    /// Updates `isLearner`, which is cached because every request checks it.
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

    // State.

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
    /// Whether a received snapshot is being installed.
    ///
    /// The server should refuse further snapshots meanwhile, because their database files could
    /// have the same name.
    public var isInstallingSnapshot: Bool { self.raft.pendingSnapshotIndex != nil }
    /// The numbers of client proposals that are pending, and that failed before being applied.
    public var proposalCounts: (pending: Int, failed: Int) {
        (self.proposals.pending.openCount, self.proposals.pending.givenUpCount)
    }
    /// Whether a write or a read has yet to be answered.
    public var hasPendingRequests: Bool {
        self.proposals.pending.openCount > 0 || self.reads.isWaiting
    }
    public var revision: Int64 { self.keyspace.currentRevision }
    /// The members, as far as this one knows.
    public var members: [ClusterMember] {
        self.cluster.members.isEmpty ? self.peers.firstMembers : self.cluster.members
    }
}
