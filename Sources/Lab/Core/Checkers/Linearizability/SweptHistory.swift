import Histories

/// What the revision sweep makes of a history, for those who judge by its order of writes.
///
/// The order is what the answers to requests give, with the watches as witnesses of what nobody was
/// answered for. Where the watches contradict the answers, the answers alone give it, and the watches
/// are what is wrong.
struct SweptHistory {
    /// What the sweep says; of the answers alone where the watches contradict them.
    private(set) var report: SweepReport
    private(set) var order: RevisionOrder?
    /// How the watches contradict the answers.
    private(set) var contradiction: Violation?

    /// Sweeps a history, a second time without its watches if they may be why there is no order.
    ///
    /// - Parameters:
    ///   - history: What was recorded.
    ///   - options: How it is swept.
    ///   - isPatient: Whether an order that was not found in time is looked for a second time, too.
    init(of history: History, options: SweepOptions = SweepOptions(), isPatient: Bool = true) {
        (self.report, self.order) = RevisionSweep.order(of: history, options: options)
        if self.order != nil || history.watchBatches.isEmpty { return }
        if case .unknown = self.report.verdict, !isPatient { return }
        var answers = history
        answers.watchEvents = []
        answers.watchBatches = []
        let alone = RevisionSweep.order(of: answers, options: options)
        if case .invalid = alone.report.verdict {
            self.report = alone.report
            return
        }
        if case .invalid(let violation) = self.report.verdict { self.contradiction = violation }
        (self.report, self.order) = alone
    }

    /// How the end of a lease is shown to have had several revisions, if it is.
    var split: Violation? {
        if let contradiction, contradiction.kind == .leaseSplit { return contradiction }
        guard case .invalid(let violation) = self.report.verdict, violation.kind == .leaseSplit
        else { return nil }
        return violation
    }
}
