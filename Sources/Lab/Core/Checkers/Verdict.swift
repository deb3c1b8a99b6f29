public import Histories

public enum Verdict: Hashable, Sendable {
    case valid
    case invalid(Violation)
    /// The checker could not tell within its bounds; never said when a violation is certain.
    case unknown(Undecided)

    var isInvalid: Bool { if case .invalid = self { true } else { false } }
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
