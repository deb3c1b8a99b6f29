/// A reason for an Inconclusive verdict.
public struct Undecided: Hashable, Sendable {
    public enum Reason: String, Sendable {
        /// A checker could not tell the effects of some requests apart.
        case unknownOutcomes
        case harnessDelay, tooFewOperations, noFinalRead, incompleteHistory, restore
        case faultNotInjected, faultNotVerified, faultNotHealed, noRecovery
        /// A member exited under a fault that may or may not have cut it off.
        case possibleSelfFencing
        /// A member exited when it was cut off or deposed, and the user has not declared that it does.
        case undeclaredExit
        /// An expectation lacks evidence.
        case expectation
        /// The machine, a dependency or an external process disturbed the run.
        case environment
        /// A program of the user's own workload failed, or could not decide.
        case generator, checker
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

extension Undecided {
    package static let unfinished = Self(
        .incompleteHistory,
        "The run was interrupted before its end."
    )
}
