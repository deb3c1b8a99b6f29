package import Histories

/// What the checkers of watches, leases and rights say about a history that has any.
package struct Guarantees: Hashable, Sendable {
    /// What is said of its watches; nil when it has none.
    package private(set) var watch: GuaranteeReport?
    /// What is said of its leases; nil when it has none.
    package private(set) var lease: GuaranteeReport?
    /// What is said of its users' requests; nil when it has none.
    package private(set) var users: GuaranteeReport?
    /// The result for its locks and elections, which is also part of the sweep's verdict.
    package private(set) var lock: GuaranteeReport?

    /// What is said about a history without any of them.
    package init() {}

    /// The inverse of `reports`.
    package init(_ reports: [String: GuaranteeReport]) {
        (self.watch, self.lease) = (reports["watch"], reports["lease"])
        (self.users, self.lock) = (reports["users"], reports["lock"])
    }

    /// Judges everything about a history at once, which sweeps it only once.
    ///
    /// - Parameters:
    ///   - history: What was recorded.
    ///   - sweep: How the history is swept.
    ///   - lease: What the checker of leases is told.
    ///   - isPatient: Whether an order that was not found in time is looked for a second time,
    ///     without the watches.
    /// - Returns: What the sweep says, of the answers alone where watches contradict them, how the
    ///   watches do that, and what the other checkers say.
    package static func all(
        of history: History,
        sweep: SweepOptions,
        lease: LeaseOptions,
        isPatient: Bool
    ) -> (sweep: SweepReport, contradiction: Violation?, guarantees: Guarantees) {
        var guarantees = Guarantees()
        if history.hasUsers {
            let isStrict = sweep.serializableReadsAreLinearizable
            guarantees.users = RightsCheck.check(history, judgesSerializable: isStrict)
        }
        if !history.lockCalls.isEmpty { guarantees.lock = LockCheck.check(history, options: lease) }
        let courses = LeaseCourse.all(of: history)
        guard !history.watches.isEmpty || !courses.isEmpty else {
            return (
                guarantees.joined(RevisionSweep.check(history, options: sweep)), nil, guarantees
            )
        }
        let revisions = CondensedRevisions(of: history)
        let swept = SweptHistory(of: revisions.history, options: sweep, isPatient: isPatient)
        if !history.watches.isEmpty {
            guarantees.watch = revisions.expanded(WatchCheck.check(revisions.history, swept))
        }
        if !courses.isEmpty {
            let report = LeaseCheck.check(courses, of: revisions.history, swept, options: lease)
            guarantees.lease = revisions.expanded(report)
        }
        let report = guarantees.joined(revisions.expanded(swept.report))
        return (report, swept.contradiction.map(revisions.expanded), guarantees)
    }

    /// Adds the lock checker's verdict, which covers the keys that the sweep cannot replay.
    private func joined(_ sweep: SweepReport) -> SweepReport {
        guard let lock = self.lock, !sweep.verdict.isInvalid, lock.verdict != .valid else {
            return sweep
        }
        var sweep = sweep
        sweep.verdict = lock.verdict
        return sweep
    }

    /// What is said, by the name of what was judged.
    package var reports: [(name: String, report: GuaranteeReport)] {
        [("watch", self.watch), ("lease", self.lease), ("users", self.users), ("lock", self.lock)]
            .compactMap {
                name,
                report in
                report.map { (name, $0) }
            }
    }
}
