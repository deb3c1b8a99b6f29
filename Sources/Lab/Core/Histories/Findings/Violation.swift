/// A broken guarantee, with its evidence.
public struct Violation: Hashable, Sendable {
    public enum Kind: String, Hashable, Sendable, CaseIterable {
        /// Two writes were answered with one revision.
        case duplicateRevision = "duplicate-revision"
        /// An answer older than something that had returned before the request was called.
        case staleRead = "stale-read"
        /// A write took a revision at or below one that had been shown before it was called.
        case writeInThePast = "write-in-the-past"
        /// An answer that differs from what the writes up to its revision make of the store.
        case wrongAnswer = "wrong-answer"
        /// An error that contradicts the store's state.
        case wrongError = "wrong-error"
        /// An acknowledged write that later answers do not know.
        case lostWrite = "lost-write"
        /// A revision that no request in the history can have made.
        case unexplainedRevision = "unexplained-revision"
        /// A value at a revision where no request in the history wrote it.
        case neverWritten = "never-written"
        case failedTookEffect = "failed-took-effect"
        /// One request that took effect at two revisions.
        case duplicateExecution = "duplicate-execution"
        /// A watch event that differs from what reads and writes say of its revision.
        case watchDiffers = "watch-differs"
        /// A watch told of a key or a kind of event that it had not asked for.
        case watchFilter = "watch-filter"
        /// A watch told of an earlier revision after a later one.
        case watchOrdered = "watch-ordered"
        /// A watch told of one event twice.
        case watchUnique = "watch-unique"
        /// A watch told of a revision in parts.
        case watchAtomic = "watch-atomic"
        /// A watch left out a revision between two that it told of.
        case watchReliable = "watch-reliable"
        /// A watch left out revisions from its start on, or told of some before it.
        case watchResumable = "watch-resumable"
        /// A watch said that it had come to a revision, and had not.
        case watchBookmarkable = "watch-bookmarkable"
        /// A watch told something else of what was there before than what was there.
        case watchPrevious = "watch-prev-kv"
        /// A watch message has a revision ahead of the store, or behind its own stream.
        case watchRevision = "watch-revision"
        /// A lease response has a wrong ID, TTL or key.
        case leaseDiffers = "lease-differs"
        case leaseEarly = "lease-early-expiry"
        /// Something attached to a lease was there after the lease's end.
        case leaseOutlived = "lease-outlived"
        /// The keys of a lease were not deleted all at one revision.
        case leaseSplit = "lease-split"
        /// A lease was kept alive after its end.
        case leaseRevived = "lease-revived"
        /// A request was answered though its user had lost a right that it needs, or never had it.
        case answeredWithoutRight = "answered-without-right"
        /// A request was denied though its user had every right that it needs.
        case refusedDespiteRight = "refused-despite-right"
        /// A lock or leadership was granted while another client definitely held it.
        case lockOverlap = "lock-overlap"
        /// The fencing revisions of a lock or election did not rise.
        case lockFencing = "lock-fencing"
        /// A response has a wrong key of a lock or election, or lacks the holder's.
        case lockDiffers = "lock-differs"
        case membersDiffer = "members-differ"
        case memberList = "member-list"
        case memberCrash = "member-crash"
        case twoLeaders = "two-leaders"
        case exclusive, exitStatus
        /// A property of the simulator, or a kind of a later version.
        case other
    }

    /// A fact that tells two causes of a violation apart.
    public enum Feature: Hashable, Sendable {
        /// A watch delivered an event from before its start revision.
        case earlyEvent
        /// A progress notification named a revision below one that the watch had reached.
        case staleProgress
        /// A watch was cancelled as compacted, although the store had all of its pending events.
        case needlessCancellation
        case missedDeletion(revision: Int64)
        /// A member crashed with this signal or exit status, and these last lines in its log.
        case crash(exit: String, log: [String])
        /// The user's checker claims it, and the lab has not verified its witness.
        case claim
    }

    /// The reason why one operation of a witness precedes the next.
    public struct Edge: Hashable, Sendable {
        /// A few words for an arrow.
        public let label: String
        public let sentence: String

        package init(label: String, sentence: String) {
            self.label = label
            self.sentence = sentence
        }
    }

    /// Its name in the terminal, in folders and in JSON.
    public let name: String
    /// One plain sentence without operations, keys, values, revisions or times.
    public var sentence: String
    /// The evidence with all of these; empty if the sentence says it all.
    public var detail: String
    /// The operations that show it, the earlier ones first.
    public var witness: [OperationID]
    /// The names by which `detail` refers to the operations of the witness; empty if it uses none.
    public var witnessNames: [String] = []
    /// If the witness is a cycle, the edge from each of its operations to the next.
    public var cycle: [Edge] = []
    /// The keys that matter, if the operations of the witness may have many others.
    public var keys: [Symbol] = []
    /// The one or two messages of watches that show it, as positions in `History.watchBatches`.
    public var messages: [Int] = []
    public var feature: Feature?
    /// Its everyday name, such as "stale read", if its kind does not give one.
    package var everydayName: String?
    /// For a stale read, the operation that had returned the newer data before.
    package var missed: OperationID?
    /// The operations that the checker has seen to break the guarantee in this way; all of them for a stale read.
    package var occurrences: [OperationID] = []
    /// The member and the time of a violation that no operation shows.
    package var member: String?
    package var time: Int64?
    /// For two leaders, the time of the first one's claim; for a crash, the start of the step that it followed.
    package var since: Int64?
    /// The operation whose response broke the guarantee, and the sentence without its member's name.
    package var response: (operation: OperationID, predicate: String)? {
        self.predicate.flatMap { predicate in self.witness.last.map { ($0, predicate) } }
    }
    package var predicate: String?

    public var kind: Kind { Kind(rawValue: self.name) ?? .other }

    /// The detail, with a line for each edge of a cycle.
    package var detailLines: [String] {
        guard let first = self.witnessNames.first, !self.cycle.isEmpty else { return [self.detail] }
        return self.cycle.map(\.sentence) + [
            "So \(first) came before itself: no order of these transactions explains their results."
        ]
    }

    /// The sentence and its detail.
    public var explanation: String {
        [self.sentence, self.detail].filter { !$0.isEmpty }.joined(separator: " ")
    }

    public init(name: String, sentence: String, detail: String = "", witness: [OperationID] = []) {
        self.name = name
        self.sentence = sentence
        self.detail = detail
        self.witness = witness
    }

    public init(_ kind: Kind, sentence: String, detail: String = "") {
        self.init(name: kind.rawValue, sentence: sentence, detail: detail)
    }
}

extension Violation.Kind {
    /// The part of the store's guarantees that a violation concerns.
    package enum Subject: Sendable { case data, watches, leases, locks, members, permissions }

    package var subject: Subject {
        switch self {
        case .watchFilter, .watchOrdered, .watchUnique, .watchAtomic, .watchReliable,
            .watchResumable,
            .watchBookmarkable, .watchPrevious, .watchRevision:
            .watches
        case .leaseDiffers, .leaseEarly, .leaseOutlived, .leaseSplit, .leaseRevived: .leases
        case .lockOverlap, .lockFencing, .lockDiffers: .locks
        case .answeredWithoutRight, .refusedDespiteRight: .permissions
        case .memberList, .memberCrash, .twoLeaders: .members
        default: .data
        }
    }
}
