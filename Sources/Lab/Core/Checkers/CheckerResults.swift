package import Histories

/// The results of all checkers of data on one history.
package struct CheckerResults: Sendable {
    /// The subjects that have a checker of their own, in the order of the reports.
    package enum Subject: String, CaseIterable, Sendable { case watch, lease, users, lock }

    /// The revision sweep's result on the responses, with its counts.
    package var sweep: SweepReport
    /// The verdict on linearizability.
    ///
    /// It includes watch events that contradict the responses, unless the watch check reports them.
    package var order = Verdict.valid
    /// The violations of other kinds that the check of `order` has found.
    package var furtherViolations: [Violation] = []
    /// A subject is absent if the history has none of its requests.
    package var outcomes: [Subject: CheckOutcome] = [:]
    /// The acknowledged writes that the final reads miss; nil if that was not checked.
    package var lostWrites: [OperationID]?
    /// The comparison of the final reads, in a data model whose keys keep every write.
    package var finalElements: (any LostElements)?
    /// The violations that count even if `order` does not, because stale reads do not explain them.
    package var violationsDespiteStaleReads: [Violation] = []
    /// The open questions that no single checker gives.
    package var undecided: [Undecided] = []

    package init(sweep: SweepReport = SweepReport(verdict: .valid)) { self.sweep = sweep }

    /// The results for a history without revisions.
    package init(order: Verdict, finalElements: (any LostElements)? = nil, of history: History) {
        self.init(sweep: SweepReport(verdict: order))
        self.order = order
        self.finalElements = finalElements
        self.lostWrites = finalElements?.lost
        let outcomes = history.operations.map(\.outcome)
        self.sweep.operations = outcomes.count
        self.sweep.ok = outcomes.count { $0 == .ok }
        self.sweep.failed = outcomes.count { $0 == .fail }
        self.sweep.unknown = outcomes.count { $0 == .info }
    }

    /// Checks a history without restores, and sweeps it only once.
    ///
    /// With `isPatient`, an order that was not found in time is sought again without the watches.
    package init(
        of history: History,
        sweep options: SweepOptions = SweepOptions(),
        lease: LeaseOptions = LeaseOptions(),
        reportsWatches: Bool = true,
        isPatient: Bool = true
    ) {
        let timelines = LeaseTimeline.all(of: history)
        var contradiction: Violation?
        if history.watches.isEmpty, timelines.isEmpty {
            self.sweep = RevisionSweep.check(history, options: options)
        } else {
            let revisions = CondensedRevisions(of: history)
            let swept = SweptHistory(of: revisions.history, options: options, isPatient: isPatient)
            self.sweep = revisions.expanded(swept.report)
            contradiction = swept.contradiction.map(revisions.expanded)
            if !history.watches.isEmpty {
                self.outcomes[.watch] = revisions.expanded(
                    WatchCheck.check(revisions.history, swept)
                )
            }
            if !timelines.isEmpty {
                let outcome = LeaseCheck.check(
                    timelines,
                    of: revisions.history,
                    swept,
                    options: lease
                )
                self.outcomes[.lease] = revisions.expanded(outcome)
            }
        }
        if history.hasUsers {
            let isStrict = options.serializableReadsAreLinearizable
            self.outcomes[.users] = RightsCheck.check(history, judgesSerializable: isStrict)
        }
        // The lock checker covers the keys that the sweep cannot replay.
        if !history.lockCalls.isEmpty {
            let locks = LockCheck.check(history, options: lease)
            self.outcomes[.lock] = locks
            if !self.sweep.verdict.isInvalid, locks.verdict != .valid {
                self.sweep.verdict = locks.verdict
            }
        }
        self.order =
            (reportsWatches ? nil : contradiction.map(Verdict.invalid)) ?? self.sweep.verdict
    }

    package var reports: [(subject: Subject, outcome: CheckOutcome)] {
        Subject.allCases.compactMap { subject in self.outcomes[subject].map { (subject, $0) } }
    }
}
