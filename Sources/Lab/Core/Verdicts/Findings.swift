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

    /// Combines checks that are in order, and whose findings have their positions.
    private init(_ checks: [CheckResult]) {
        func doubts(of checks: [CheckResult]) -> [Undecided] {
            var seen: Set<Int> = []
            return checks.flatMap { zip($0.doubts, $0.doubtPositions) }
                .filter { seen.insert($1).inserted }.map(\.0)
        }
        self.checks = checks
        self.status = checks.reduce(.holds) { $0.combined(with: $1.status) }
        self.expectations = checks.compactMap(\.expectation)
        self.doubts = doubts(of: checks)
        self.outcome = CheckOutcome(
            violations: checks.flatMap(\.violations),
            undecided: doubts(of: checks.filter { $0.claim != .probesPassed })
        )
    }

    /// Gives each finding a position, by which all later code knows it.
    ///
    /// Equal doubts share one. That includes their sentences, which alone name the member or the key.
    package init(numbering checks: [CheckResult]) {
        let checks = checks.sorted { $0.claim < $1.claim }
        let violations = checks.flatMap(\.violations)
        let positions = Dictionary(
            uniqueKeysWithValues: zip(checks.flatMap(\.doubts).distinct, 0...)
        )
        self.init(
            checks.map { check in
                var numbered = check
                numbered.doubtPositions = check.doubts.compactMap { positions[$0] }
                numbered.stated = (
                    check.expectation?.violation.flatMap(violations.firstIndex),
                    check.expectation?.doubt.flatMap { positions[$0] }
                )
                return numbered
            }
        )
    }

    /// The result of one check; nil if it has not run.
    subscript(claim: CheckResult.Claim) -> CheckResult? { self.checks.first { $0.claim == claim } }

    func adding(_ checks: [CheckResult]) -> Findings { Findings(numbering: self.checks + checks) }
}
