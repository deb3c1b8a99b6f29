public import Histories

/// The violations and the open questions that a checker has found, or all of them together.
public struct CheckOutcome: Hashable, Sendable {
    public var violations: [Violation]
    public var undecided: [Undecided]
    /// The number of watches, leases or requests of users that were judged.
    public var judged = 0
    /// The number of messages or responses that the result rests on.
    public var evidence = 0
    /// An explanation of behaviour that looks wrong but is allowed.
    public var note: String?

    public init(violations: [Violation] = [], undecided: [Undecided] = []) {
        self.violations = violations
        self.undecided = undecided
    }

    /// The first violation if there is one, else the first open question, else `valid`.
    public var verdict: Verdict {
        self.violations.first.map(Verdict.invalid) ?? self.undecided.first.map(Verdict.unknown)
            ?? .valid
    }

    /// Adds a violation, unless one of its kind is known.
    package mutating func add(_ violation: Violation) {
        if !self.violations.contains(where: { $0.kind == violation.kind }) {
            self.violations.append(violation)
        }
    }

    /// Adds an open question, unless there is one already.
    package mutating func add(_ undecided: Undecided) {
        if self.undecided.isEmpty { self.undecided.append(undecided) }
    }
}
