public import Basics
public import EtcdAPI
public import MVCC
public import Raft
public import Storage
public import V2

/// File operations for the server to perform, and to report once they are durable.
public struct DiskBatch: Sendable {
    /// The batch number to pass to `diskDone` or `housekeepingDone`.
    public var number: UInt64
    public var steps: [DiskStep]
}

public enum ReplicaResult: Equatable, Sendable {
    /// The range of the encoded response in `Effects.bytes`.
    case message(Range<Int>)
    /// The range of a large response's next chunk in `Effects.bytes`.
    ///
    /// The response is the concatenation of all chunks and the final `message`. A failure may
    /// replace the remaining chunks.
    case part(Range<Int>)
    case failed(EtcdError)
    /// Only the leader can serve the request, so the server must forward it to the member with this
    /// ID.
    case forward(UInt64)
}

public struct Reply: Equatable, Sendable {
    public var token: UInt64
    public var result: ReplicaResult
}

public enum StopReason: Equatable, Sendable {
    case removed
    /// An entry is of an unknown kind or cannot be decoded; the string is the error message.
    case entryNotUnderstood(String)
    /// The backend is corrupt, or does not match its snapshot or the WAL.
    case databaseMismatch(String)
    case diverged(Divergence)

    /// The error message, with advice for the operator; nil if the member was simply removed.
    public var sentence: String? {
        switch self {
        case .removed: nil
        case .entryNotUnderstood(let sentence), .databaseMismatch(let sentence): sentence
        case .diverged(.lacksAcknowledged(let index)):
            "the WAL lacks entry \(index), which this member had acknowledged to the "
                + "leader: its data directory was partly lost or is an older copy; "
                + "\(Self.replacement)"
        case .diverged(.contradictsCommitted(let index)):
            "entry \(index) is committed on this member but missing from the cluster: the "
                + "other members were restarted from older copies of their data; keep a copy of "
                + "this directory, which may be the only one with some writes, then "
                + "\(Self.replacement)"
        }
    }

    /// How an operator replaces a member whose data are unusable.
    ///
    /// It is safe even if only one other member has the last write: the removal comes first and
    /// needs a quorum, which has every acknowledged write.
    public static let replacement =
        "remove this member from the cluster, add it again, and start it with an empty data directory"
        + " (and --wal-dir, if it has one) and --initial-cluster-state existing"

    /// What an operator does about a missing WAL; an older one would undo votes and acknowledgements.
    public static let walRemedy =
        "use the WAL that this member last ran on, never an older copy, or \(Self.replacement)"

    /// What an operator does about a member's damaged files.
    public static let damageRemedy =
        "\(Self.replacement); \(Self.quorumRemedy); if no member is intact, restore a backup, "
        + "which loses the writes since it was saved"

    /// The next step if so many members are lost that none can be removed.
    public static let quorumRemedy =
        "if the others have no quorum, start the intact member that has the newest data with "
        + "--force-new-cluster, which loses any writes that it lacks"
}

/// An event for the server log.
public enum ReplicaEvent: Equatable, Sendable {
    case election(ElectionEvent)
    /// `leader` is 0 if the leader was lost.
    case leaderChanged(leader: UInt64, term: UInt64)
    /// This member is the leader and has applied all entries of earlier terms.
    case leads(term: UInt64)
    case stoppedLeading(term: UInt64)
    /// The member's name and URLs are known to the cluster.
    case published
    case clusterVersion(String)
    /// A downgrade began or ended.
    case downgrade(Downgrade)
    /// This leader found that every member runs the target version, and proposed to end the downgrade.
    case downgradeCompleted(String)
    /// A member was added, promoted, changed or removed; `Effects.membershipChanged` is true, too.
    case memberChanged(UInt64, MemberChange)
    case snapshotSaved(index: UInt64, term: UInt64)
    /// A received snapshot replaced the log and the backend.
    case snapshotInstalled(index: UInt64, term: UInt64)
    case alarmsChanged([AlarmMember])
    case compactionBegan(revision: Int64)
    /// Physical compaction has finished.
    case compactionFinished(revision: Int64)
}

public enum MemberChange: Equatable, Sendable {
    case added(isLearner: Bool)
    case promoted
    case removed
    /// Its URLs or its name changed.
    case updated
}

/// The output of `ReplicaCore.flush`: the I/O that the server must perform.
///
/// Pass the same value to every `flush`, which overwrites it and reuses its buffers.
public struct Effects: Sendable {
    /// Raft messages to send, in order; snapshots are in `snapshotsToSend` instead.
    public var messages: [Message] = []
    /// A batch for the WAL thread; at most one is in flight.
    ///
    /// Call `diskDone` when it is durable.
    public var disk: DiskBatch?
    /// File purging and preallocation, which another thread may run concurrently with WAL batches.
    ///
    /// Run these batches in order, and call `housekeepingDone` after each.
    public var housekeeping: DiskBatch?
    /// The number of a backend commit to start; at most one is in flight.
    ///
    /// Seal the backend's open batch before the next call to the core, commit it, then call
    /// `commitDone`.
    public var commit: UInt64?
    public var replies: [Reply] = []
    /// The rows that the `message` or `part` with this token lacks; a flush has at most one for a token.
    ///
    /// Take them out, because they keep the backend from reusing pages.
    public var deferredRows: [UInt64: DeferredRows] = [:]
    /// The work of reads that `bytes` does not show: keys scanned, and bytes compared or deferred.
    var readWork = (keys: 0, bytes: 0)
    /// The size of the rest of a chunked response, reported once when it becomes known.
    ///
    /// The server then knows the total length, so it can stream the chunks and apply backpressure
    /// with `blockAnswer`. `sortingBytes` is the memory that the core holds for it meanwhile.
    public var remainder: (token: UInt64, bytes: Int, sortingBytes: Int)?
    /// The buffer of encoded responses.
    public var writer = WireWriter()
    /// MsgSnap messages to send, each with a copy of the backend as of the latest commit or a later
    /// one.
    ///
    /// Call `snapshotSent` for each.
    public var snapshotsToSend: [Message] = []
    /// A received snapshot database that must replace the backend.
    ///
    /// No commit is in flight, and uncommitted writes must be discarded. Call `databaseInstalled`
    /// afterwards.
    public var install: StoredFile?
    /// Whether `ReplicaCore.members` changed, including a member's URLs or learner status.
    public var membershipChanged = false
    public var leaderChanged = false
    public var events: [ReplicaEvent] = []
    /// Changes to the v2 store, in order.
    public var v2Changes: [V2Change] = []
    /// Whether a received snapshot replaced the v2 store.
    public var replacesV2 = false
    /// The member must stop, once the other effects are done.
    public var stop: StopReason?
    /// Whether work remains, so that the server should flush again without waiting for input.
    public var hasMore = false

    public init() {}

    /// Encoded responses, which `replies` point into.
    public var bytes: [UInt8] { self.writer.bytes }

    /// Clears all effects, keeping the buffers' capacity.
    mutating func removeAll() {
        self.messages.removeAll(keepingCapacity: true)
        self.disk = nil
        self.housekeeping = nil
        self.commit = nil
        self.replies.removeAll(keepingCapacity: true)
        if !self.deferredRows.isEmpty { self.deferredRows = [:] }
        self.readWork = (0, 0)
        self.remainder = nil
        self.writer.removeAll()
        self.snapshotsToSend.removeAll()
        self.install = nil
        self.membershipChanged = false
        self.leaderChanged = false
        self.events.removeAll(keepingCapacity: true)
        if !self.v2Changes.isEmpty { self.v2Changes = [] }
        self.replacesV2 = false
        self.stop = nil
        self.hasMore = false
    }
}
