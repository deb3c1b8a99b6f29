import Checkers
import Histories

extension CheckerResults {
    /// Checks a history without restores.
    init(
        of history: History,
        against expectations: Expectations,
        leases: LeaseOptions,
        effort: RunEvaluation.Effort
    ) {
        self.init(
            of: history,
            sweep: SweepOptions(expectations, effort),
            lease: leases,
            reportsWatches: expectations.watch,
            isPatient: effort == .full
        )
        if expectations.lostAcks != nil { self.lostWrites = LostWrites(history)?.operations }
    }

    /// The violations and open questions of the expected checks.
    func outcome(against expectations: Expectations) -> CheckOutcome {
        var outcome = CheckOutcome(undecided: self.undecided)
        switch expectations.checksOrder ? self.order : .valid {
        case .valid: break
        case .invalid(let violation): outcome.violations = [violation] + self.furtherViolations
        case .unknown(let undecided): outcome.append(undecided)
        }
        if !expectations.checksOrder { outcome.violations += self.violationsDespiteStaleReads }
        if let loss = self.finalElements?.loss, self.losesTooMuch(for: expectations) {
            outcome.violations.insert(loss, at: 0)
        }
        let expected: [Subject: Bool] = [
            .watch: expectations.watch, .lease: expectations.lease, .users: expectations.users,
        ]
        for (subject, other) in self.reports where expected[subject] == true {
            outcome.append(other)
        }
        return outcome
    }

    func violates(_ expectations: Expectations) -> Bool {
        self.outcome(against: expectations).status == .violated
            || self.losesTooMuch(for: expectations)
    }

    private func losesTooMuch(for expectations: Expectations) -> Bool {
        guard let lost = self.lostWrites, let limit = expectations.lostAcks else { return false }
        return lost.count > limit
    }
}

extension SweepOptions {
    init(_ expectations: Expectations, _ effort: RunEvaluation.Effort) {
        self.init()
        self.serializableReadsAreLinearizable = !expectations.serializableReadsMayBeStale
        guard effort == .brief else { return }
        // Many short searches find more than a few long ones.
        self.searchStepsMax = 20_000
        // One history in a hundred would otherwise take longer than all others together.
        self.planWorkMax = 5_000_000
    }
}
