public import Histories

public enum Verdict: Hashable, Sendable {
    case valid
    case invalid(Violation)
    /// The checker could not tell within its bounds; never said when a violation is certain.
    case unknown(Undecided)

    var isInvalid: Bool { if case .invalid = self { true } else { false } }
}

/// A reason for an Inconclusive verdict.
public struct Undecided: Hashable, Sendable {
    public enum Reason: String, Sendable {
        /// A checker could not tell the effects of some requests apart.
        case unknownOutcomes
        case harnessDelay, tooFewOperations, noFinalRead, incompleteHistory, restore
        case faultNotInjected, faultNotVerified, faultNotHealed, noRecovery
        /// A member exited under a fault that may or may not have cut it off.
        case possibleSelfFencing
        /// An expectation lacks evidence.
        case expectation
        /// The machine, a dependency or an external process disturbed the run.
        case environment
        /// A part of the lab itself failed.
        case labFailure
        /// The history gives only a sentence.
        case unspecified
    }

    public var reason = Reason.unknownOutcomes
    public var sentence: String
    /// The operations whose effects could not be told apart.
    public var operations: [OperationID] = []

    public init(sentence: String, operations: [OperationID]) {
        self.sentence = sentence
        self.operations = operations
    }

    public init(_ reason: Reason, _ sentence: String) {
        self.reason = reason
        self.sentence = sentence
    }
}

/// A verdict with the counts that show what it rests on.
public struct SweepReport: Hashable, Sendable {
    public var verdict: Verdict
    public var operations = 0
    /// Those the store answered.
    public var ok = 0
    /// Those that surely did nothing.
    public var failed = 0
    public var unknown = 0
    /// The answered operations that wrote something.
    public var writes = 0
    /// The highest revision that any answer showed; 1 for an empty store.
    public var highestRevision: Int64 = 1
    /// The revisions that no answered write claims: requests of unknown outcome must have made them.
    public var gaps = 0
    /// The gaps whose content some answer showed.
    public var pinnedGaps = 0
    /// How many of the answers' keys were compared with the replayed store.
    public var comparedKeyValues = 0

    public init(verdict: Verdict) {
        self.verdict = verdict
    }
}
