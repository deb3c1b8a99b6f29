package import Histories

/// The anomalies of transactions, the gravest first; the raw value names the violation.
///
/// The names with a G are from Adya, "Weak Consistency" (1999), and from Elle.
package enum IsolationAnomaly: String, CaseIterable, Sendable {
    case neverWritten = "never-written"
    case abortedRead = "G1a"
    case intermediateRead = "G1b"
    case duplicate = "duplicate-element"
    case incompatibleOrder = "incompatible-order"
    case missedOwnAppend = "missed-own-append"
    case futureRead = "future-read"
    case reorderedAppends = "reordered-appends"
    case writeCycle = "G0"
    case circularFlow = "G1c"
    case partialCommit = "partial-commit"
    case lostUpdate = "lost-update"
    case nonRepeatableRead = "non-repeatable-read"
    case readSkew = "G-single"
    case longFork = "G-nonadjacent"
    case writeSkew = "G2-item"
    case writeCycleInRealTime = "G0-realtime"
    case circularFlowInRealTime = "G1c-realtime"
    case staleRead = "G-single-realtime"
    case longForkInRealTime = "G-nonadjacent-realtime"
    case writeSkewInRealTime = "G2-item-realtime"

    /// Classifies a cycle.
    init(_ cycle: [Dependency], isOnOneKey: Bool) {
        let usesRealTime = cycle.contains { $0.kind == .realTime }
        let hasWriteRead = cycle.contains { $0.kind == .writeRead }
        let antiDependencies = cycle.filter { $0.kind == .readWrite }
        switch antiDependencies.count {
        case 0 where hasWriteRead: self = usesRealTime ? .circularFlowInRealTime : .circularFlow
        case 0: self = usesRealTime ? .writeCycleInRealTime : .writeCycle
        case 1 where usesRealTime: self = .staleRead
        case 1 where isOnOneKey:
            let hasAppended = cycle.contains {
                $0.target == antiDependencies[0].source && $0.kind == .writeWrite
            }
            self = hasAppended ? .lostUpdate : .nonRepeatableRead
        case 1: self = .readSkew
        case _ where cycle.hasAdjacentReadWrites:
            self = usesRealTime ? .writeSkewInRealTime : .writeSkew
        default: self = usesRealTime ? .longForkInRealTime : .longFork
        }
    }

    /// The weakest level that forbids it.
    package var level: IsolationLevel {
        switch self {
        case .neverWritten, .abortedRead, .intermediateRead, .duplicate, .incompatibleOrder,
            .missedOwnAppend, .futureRead, .reorderedAppends, .writeCycle, .circularFlow,
            .partialCommit:
            .readCommitted
        case .lostUpdate, .nonRepeatableRead, .readSkew, .longFork: .snapshot
        case .writeSkew: .serializable
        case .writeCycleInRealTime, .circularFlowInRealTime, .staleRead, .longForkInRealTime,
            .writeSkewInRealTime:
            .strict
        }
    }

    var everydayName: String {
        switch self {
        case .neverWritten: "value that was never written"
        case .abortedRead, .intermediateRead: "dirty read"
        case .duplicate: "duplicate"
        case .incompatibleOrder: "diverging reads"
        case .missedOwnAppend, .futureRead: "wrong read in a transaction"
        case .reorderedAppends, .writeCycleInRealTime, .circularFlowInRealTime: "reordered writes"
        case .writeCycle: "dirty write"
        case .circularFlow: "circular information flow"
        case .partialCommit: "partial commit"
        case .lostUpdate: "lost update"
        case .nonRepeatableRead: "non-repeatable read"
        case .readSkew: "read skew"
        case .longFork: "long fork"
        case .writeSkew: "write skew"
        case .staleRead, .longForkInRealTime, .writeSkewInRealTime: "stale read"
        }
    }

    var headline: String {
        switch self {
        case .neverWritten: "A read returned an element that was never appended."
        case .abortedRead:
            "Dirty read (G1a): a transaction read an append of a transaction that failed."
        case .intermediateRead:
            "Intermediate read (G1b): a transaction read only a part of another's appends to a key."
        case .duplicate: "Duplicate write: one append took effect twice."
        case .incompatibleOrder:
            "Incompatible orders: two reads disagree about the appends to a key."
        case .missedOwnAppend: "A transaction did not see its own append."
        case .futureRead: "A transaction read its own append before it made it."
        case .reorderedAppends:
            "The appends of one transaction took effect out of order, or only in part."
        case .writeCycle: "Dirty write (G0): the appends of several transactions are interleaved."
        case .circularFlow:
            "Circular information flow (G1c): transactions depend on each other's appends."
        case .partialCommit:
            "Partial commit: the final reads have only some of a transaction's appends."
        case .lostUpdate:
            "Lost update (G-single): a transaction read a key and changed it, although another had changed it in between."
        case .nonRepeatableRead:
            "Non-repeatable read (G-single): a transaction read a key twice, and saw another's append only once."
        case .readSkew:
            "Read skew (G-single): a transaction missed an append of a transaction that came before it."
        case .longFork:
            "Long fork (G-nonadjacent): transactions saw the appends of others in contradictory orders."
        case .writeSkew:
            "Write skew (G2-item): transactions missed each other's appends, and all of them committed."
        case .writeCycleInRealTime:
            "Reordered writes (G0-realtime): appends took effect in an order that contradicts real time."
        case .circularFlowInRealTime:
            "Reordered transactions (G1c-realtime): a transaction depends on one that began after it had ended."
        case .staleRead:
            "Stale read (G-single-realtime): a transaction missed an append that real time places before it."
        case .longForkInRealTime:
            "Stale reads (G-nonadjacent-realtime): several transactions missed appends, in a way that contradicts real time."
        case .writeSkewInRealTime:
            "Stale reads (G2-item-realtime): a chain of transactions missed appends, in a way that contradicts real time."
        }
    }
}
