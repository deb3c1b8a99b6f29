public import Histories

public struct WorkloadOperation: Hashable, Sendable {
    public enum Request: Hashable, Sendable {
        /// A key-value request; the flag says whether its reads ask for serializable consistency.
        case transaction(Transaction, isSerializable: Bool)
        /// An operation of a data model without revisions.
        case values([ValueStep])
        case nested(NestedTransaction)
        case lock(LockCall)
        case compaction(revision: Int64)
        case lease(LeaseRequest)
        case access(AccessChange)
        /// A watch to be opened beside the client's operations, in place of the one in its slot.
        case watch(WatchRequest)
        /// Asks the member of a watch how far it has come; nothing when the slot holds none.
        case watchProgress(slot: Int)
        /// Closes the watch in a slot, if there is one.
        case cancelWatch(slot: Int)
    }

    /// The workload's own name for it, such as `read` or `cas`.
    public var label: String
    public var request: Request
    /// Who asks for a key-value request; nil for a client that may do everything.
    public var user: String?
    package var apiRead: APIRead?

    public init(_ label: String, _ request: Request, as user: String? = nil) {
        self.label = label
        self.request = request
        self.user = user
    }

    /// Reads every key of the store in one linearizable range: what the end of a run is judged by.
    public static func readEverything(symbols: inout SymbolTable) -> WorkloadOperation {
        let everything = KeyRange.everything(symbols: &symbols)
        let range = RangeStep(key: everything.key, rangeEnd: everything.end)
        return WorkloadOperation(
            "final",
            .transaction(Transaction(success: [.range(range)]), isSerializable: false)
        )
    }
}

/// A watch a workload wants opened: etcd's `WatchCreateRequest`, as far as workloads need it.
public struct WatchRequest: Hashable, Sendable {
    /// Which of the client's watches it is, from 0; the one there before is closed first.
    public var slot: Int
    public var key: Symbol
    /// The end of the range, exclusive; nil for the single key.
    public var rangeEnd: Symbol?
    /// The first revision whose events are wanted; 0 for those after the watch was made.
    public var startRevision: Int64
    /// Which events are left out.
    public var filter: WatchFilter
    public var wantsPrevious: Bool
    /// Whether the watch, while idle, is told now and then how far it has come.
    public var wantsProgress: Bool
    public var allowsFragments: Bool

    public init(
        slot: Int = 0,
        key: Symbol,
        rangeEnd: Symbol?,
        startRevision: Int64,
        filter: WatchFilter = [],
        wantsPrevious: Bool = false,
        wantsProgress: Bool = false,
        allowsFragments: Bool = false
    ) {
        self.slot = slot
        self.filter = filter
        self.wantsPrevious = wantsPrevious
        self.wantsProgress = wantsProgress
        self.allowsFragments = allowsFragments
        self.key = key
        self.rangeEnd = rangeEnd
        self.startRevision = startRevision
    }
}

public enum WorkloadResult: Hashable, Sendable {
    case answered(TransactionAnswer)
    case valuesAnswered(ValueAnswer)
    case leaseAnswered(LeaseAnswer)
    case lockAnswered(LockAnswer)
    /// A change of roles was done, or what it was to take away is not there.
    case changed
    /// It surely was not done.
    case failed
    case unknown

    /// Whether the request was answered, and any comparison in it held.
    package var isSuccess: Bool {
        switch self {
        case .answered(let answer): answer.succeeded
        case .valuesAnswered(let answer): answer.matched
        case .leaseAnswered, .lockAnswered, .changed: true
        case .failed, .unknown: false
        }
    }

    /// What an end without content means.
    public init(_ outcome: Outcome, error: String) {
        self =
            switch outcome {
            case .ok: .changed
            case .fail: AccessChange.isAbsence(error) ? .changed : .failed
            case .info: .unknown
            }
    }
}

public enum WatchNotice: Hashable, Sendable {
    /// A message came: with the header's revision, and the revision of its last event if it has any.
    ///
    /// A message in parts is told of once, when the last part came. The answer to the request for the
    /// watch is a message without events, and no progress.
    case message(revision: Int64, newest: Int64?, isProgress: Bool)
    /// The member closed it; with the revision up to which the store was compacted if that is why,
    /// and 0 otherwise.
    case cancelled(compactRevision: Int64)
    /// The stream was lost, or never stood.
    case broken
}
