import Checkers
package import Histories
package import Results

/// What one check of a run has found.
///
/// A check may read the results of others, but never changes them. `Findings` combines them in any order.
package struct CheckResult: Sendable {
    /// What a check claims if it finds nothing.
    ///
    /// Reports list the findings in this order.
    package enum Claim: Sendable, Hashable, Comparable {
        /// It comes first, because the lab waits a minute for that, which its own delays do not explain.
        case programHadHolder
        /// It precedes the rest, because a late lab may be why a fault or a limit failed.
        case labWasOnTime
        case probesPassed
        /// Nothing is wrong in what the caller knows beside the history.
        case nothingKnown
        case runFinished
        case unitsKeptStarting
        /// Neither the run nor the simulator has recorded a violation or a doubt.
        case nothingRecorded
        case noCrash
        case pausesHeld
        case stepsActed
        case operationsAreConsistent
        case holdersWereExclusive
        case oneLeaderPerTerm
        case allKeysServedAgain
        case historyIsWhole
        case membersAgree
        case enoughOperations
        /// The expectation at this position of the reports.
        case expectation(Int)
        case addedMembersServed
        case finalReadsSucceeded
        case someStepActed
    }

    package let claim: Claim
    /// For an expectation, its subject, what it examined, and its line in the reports.
    package var expectation: ExpectationResult?
    package var violations: [Violation]
    /// What it could not examine or decide.
    package var doubts: [Undecided]
    package var remarks: [Remark]
    /// The position of each of its doubts among those of the run; see `Findings.init(numbering:)`.
    var doubtPositions: [Int] = []
    /// The positions among those of the run of the violation and the doubt that its expectation states.
    var stated: (violation: Int?, doubt: Int?) = (nil, nil)

    init(
        _ claim: Claim,
        violations: [Violation?] = [],
        doubts: [Undecided?] = [],
        remarks: [String] = []
    ) {
        self.claim = claim
        self.violations = violations.compactMap(\.self)
        self.doubts = doubts.compactMap(\.self)
        self.remarks = remarks.map { Remark(.fact, $0) }
    }

    init(_ claim: Claim, _ outcome: CheckOutcome, remarks: [String] = []) {
        self.init(
            claim,
            violations: outcome.violations,
            doubts: outcome.undecided,
            remarks: remarks
        )
    }

    init(_ expectation: ExpectationResult, position: Int, doubt: Undecided?) {
        self.init(.expectation(position), doubts: [doubt])
        self.expectation = expectation
    }

    /// A violation outweighs a doubt, and a doubt prevents Holds.
    package var status: RunStatus {
        CheckOutcome(violations: self.violations, undecided: self.doubts).status
            .combined(with: self.expectation?.status ?? .holds)
    }
}
