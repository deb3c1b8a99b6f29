public import Basics
public import EtcdAPI
public import Raft
public import Storage
public import V2

/// Steps to perform, of which the core must be told when they are durable.
public struct DiskBatch: Sendable {
    /// What to tell the core.
    public var number: UInt64
    public var steps: [DiskStep]
}

public enum ReplicaResult: Equatable, Sendable {
    /// Where the encoded answer is in `Effects.bytes`.
    case message(Range<Int>)
    /// Where the next piece of a long answer is in `Effects.bytes`: the pieces, and then the
    /// `message`, make the answer one behind the other. A failure may take the place of the rest.
    case part(Range<Int>)
    case failed(EtcdError)
    /// Only the leader can answer: the shell passes the request on to this member.
    case forward(UInt64)
}

public struct Reply: Equatable, Sendable {
    public var token: UInt64
    public var result: ReplicaResult
}

public enum StopReason: Equatable, Sendable {
    case removed
    /// An entry is of a kind that this version does not know, or cannot be decoded; the sentence
    /// says which.
    case entryNotUnderstood(String)
    /// The database does not belong to its snapshot, or to the log beside it.
    case databaseMismatch(String)
    case diverged(Divergence)

    /// What happened and what to do, in one sentence; nil when the member just is not needed any more.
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

    /// How an operator replaces a member whose data are of no use.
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

/// What is worth a line in the member's log.
public enum ReplicaEvent: Equatable, Sendable {
    case election(ElectionEvent)
    /// Another leader, 0 for none, of a term.
    case leaderChanged(leader: UInt64, term: UInt64)
    /// This member began to lead and has applied everything from before.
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
    /// A received snapshot took the place of the log and the database.
    case snapshotInstalled(index: UInt64, term: UInt64)
    case alarmsChanged([AlarmMember])
    case compactionBegan(revision: Int64)
    /// A compaction deleted its last row.
    case compactionFinished(revision: Int64)
}

public enum MemberChange: Equatable, Sendable {
    case added(isLearner: Bool)
    case promoted
    case removed
    /// Its URLs or its name changed.
    case updated
}

/// What the shell has to do after a turn.
///
/// One value is used again and again: `flush` empties it first and keeps the room.
public struct Effects: Sendable {
    /// To be sent to the members they name, in order.
    ///
    /// None is a snapshot.
    public var messages: [Message] = []
    /// Steps for the log's thread; at most one batch is on its way.
    ///
    /// `diskDone` is to follow.
    public var disk: DiskBatch?
    /// Steps that may be performed beside the log's, by another thread, batches in order;
    /// `housekeepingDone` is to follow.
    public var housekeeping: DiskBatch?
    /// The open batch of the backend is to be sealed before the next call to the core.
    ///
    /// It is to be committed, and `commitDone` is to follow. At most one commit is on its way.
    public var commit: UInt64?
    public var replies: [Reply] = []
    /// For a long answer, once: how many bytes follow the pieces up to this turn.
    ///
    /// From then on the shell can send the pieces as they come, and hold them up by `blockAnswer`.
    public var remainder: (token: UInt64, bytes: Int)?
    /// Encoded answers.
    public var writer = WireWriter()
    /// Snapshots to send, each with the database as it is committed now or later; `snapshotSent` is
    /// to follow for each.
    public var snapshotsToSend: [Message] = []
    /// A received database to make this member's own.
    ///
    /// `databaseInstalled` is to follow. No commit is on its way, and rows that were not committed
    /// are to be forgotten.
    public var install: StoredFile?
    /// Members, their URLs or who has a vote changed: `members` has them.
    public var membershipChanged = false
    public var leaderChanged = false
    public var events: [ReplicaEvent] = []
    /// What happened in the v2 store, in order.
    public var v2Changes: [V2Change] = []
    /// A received snapshot took its place.
    public var replacesV2 = false
    /// The member must stop, once the other effects are done.
    public var stop: StopReason?
    /// There is more to do: the next turn should come without waiting for anything.
    public var hasMore = false

    public init() {}

    /// Encoded answers, which `replies` point into.
    public var bytes: [UInt8] { self.writer.bytes }

    /// Forgets everything, and keeps the room.
    mutating func removeAll() {
        self.messages.removeAll(keepingCapacity: true)
        self.disk = nil
        self.housekeeping = nil
        self.commit = nil
        self.replies.removeAll(keepingCapacity: true)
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
