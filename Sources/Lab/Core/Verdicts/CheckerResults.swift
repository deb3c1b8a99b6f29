import Checkers
import Histories

/// The results of all checkers on one history.
struct CheckerResults: Sendable {
    /// The revision sweep's result on the responses, with its counts.
    var sweep: SweepReport
    /// The verdict on linearizability.
    ///
    /// It includes watch events that contradict the responses, unless the watch check reports them.
    var order = Verdict.valid
    /// The other checkers' results, by the name of their expectation.
    var reports: [String: GuaranteeReport] = [:]
    /// Nil if there was no final read, or lost writes are not checked.
    var lost: LostWrites?
    /// Reasons for an inconclusive verdict that no single checker gives.
    var doubts: [String] = []
    private let expectations: Expectations

    /// Checks a history without restores.
    init(
        of history: History,
        held expectations: Expectations,
        leases: LeaseOptions,
        effort: Judgement.Effort
    ) {
        let verdicts = Guarantees.all(
            of: history,
            sweep: SweepOptions(expectations, effort),
            lease: leases,
            isPatient: effort == .full
        )
        self.init(expectations, sweep: verdicts.sweep)
        self.order = verdicts.sweep.verdict
        if !expectations.watch, let contradiction = verdicts.contradiction {
            self.order = .invalid(contradiction)
        }
        for (name, report) in verdicts.guarantees.reports { self.reports[name] = report }
        self.lost = expectations.lostAcks == nil ? nil : LostWrites(history)
    }

    init(_ expectations: Expectations, sweep: SweepReport) {
        self.expectations = expectations
        self.sweep = sweep
    }

    /// Adds the findings and doubts of the expected checks.
    func add(to outcome: inout CheckOutcome) {
        for doubt in self.doubts { outcome.doubt(doubt) }
        if self.expectations.linearizable { outcome.add(self.order) }
        if self.expectations.watch { outcome.add(self.reports["watch"]) }
        if self.expectations.lease { outcome.add(self.reports["lease"]) }
        if self.expectations.users { outcome.add(self.reports["users"]) }
    }

    var isViolated: Bool {
        var outcome = CheckOutcome()
        self.add(to: &outcome)
        let lost = self.lost?.operations.count ?? 0
        return outcome.status == .violated || lost > self.expectations.lostAcks ?? .max
    }
}

extension SweepOptions {
    init(_ expectations: Expectations, _ effort: Judgement.Effort) {
        self.init()
        self.serializableReadsAreLinearizable = !expectations.serializableReadsMayBeStale
        guard effort == .brief else { return }
        // Many short searches find more than a few long ones.
        self.searchStepsMax = 20_000
        // One history in a hundred would else take longer than all others together.
        self.planWorkMax = 5_000_000
    }
}
