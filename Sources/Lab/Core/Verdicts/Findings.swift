package import Checkers
package import Histories

/// The results of some checks together, which do not depend on the order in which they are given.
package struct Findings: Sendable {
    /// In the order of their claims.
    package let checks: [CheckResult]
    package let status: RunStatus
    package let expectations: [ExpectationResult]
    /// Several checks can meet the same doubt, such as a load without writes, which then counts once.
    package let doubts: [Undecided]
    /// The violations and the doubts, apart from failed probes, which say nothing of the system.
    package let outcome: CheckOutcome

    package init(_ checks: [CheckResult]) {
        let checks = checks.sorted { $0.claim < $1.claim }
        self.checks = checks
        self.status = checks.reduce(.holds) { $0.combined(with: $1.status) }
        self.expectations = checks.compactMap(\.expectation)
        self.doubts = checks.flatMap(\.doubts).distinct
        self.outcome = CheckOutcome(
            violations: checks.flatMap(\.violations),
            undecided: checks.filter { $0.claim != .probesPassed }.flatMap(\.doubts).distinct
        )
    }

    /// The doubts of one check.
    func doubts(about claim: CheckResult.Claim) -> [Undecided] {
        self.checks.first { $0.claim == claim }?.doubts ?? []
    }

    func adding(_ checks: [CheckResult]) -> Findings { Findings(self.checks + checks) }
}
