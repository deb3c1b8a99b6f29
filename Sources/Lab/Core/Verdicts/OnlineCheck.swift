package import Checkers
import Faults
package import Histories
import LabEvents
import Timelines

/// Looks for violations in a history that is still growing.
///
/// Open operations count as having an unknown outcome, so a violation in a prefix of a history is one
/// in the whole. It never says that all is well; the evaluation at the end does.
package struct OnlineCheck: Sendable {
    private let expectations: Expectations
    private var sweep: OnlineSweep
    /// The number of events that were searched for a restore.
    private var eventsSeen = 0
    /// The number of operations at which the epochs are checked next; nil before the first restore.
    private var nextEpochCheck: Int?
    /// The number of operations that `checkOrder` has examined.
    package private(set) var orderedCount = 0

    package init(against expectations: Expectations) {
        var expectations = expectations
        // Lost writes show only in the final reads.
        expectations.lostAcks = nil
        self.expectations = expectations
        self.sweep = OnlineSweep(options: SweepOptions(expectations, .brief))
    }

    /// Checks linearizability, at a cost that grows with the operations since the last call.
    package mutating func checkOrder(_ history: History) -> Violation? {
        guard self.expectations.linearizable, history.model.hasRevisions else { return nil }
        if self.nextEpochCheck == nil,
            history.events[self.eventsSeen...].contains(where: Self.isRestore)
        {
            self.nextEpochCheck = 0
        }
        self.eventsSeen = history.events.count
        guard let due = self.nextEpochCheck else {
            self.orderedCount = history.operations.count
            return self.sweep.advance(history)
        }
        // The incremental sweep needs rising revisions. Checking everything whenever the history has
        // grown by an eighth costs a constant factor.
        guard history.operations.count >= due else { return nil }
        self.orderedCount = history.operations.count
        self.nextEpochCheck = history.operations.count * 9 / 8 + 1
        let likely = PlacedHistory(history, Epochs(of: history, faults: history.faults))
        let placed = likely.with(likely.placement.relaxed)
        let results = CheckerResults(epochsOf: placed, against: self.expectations, effort: .brief)
        guard case .invalid(let violation) = results.order else { return nil }
        return violation
    }

    private static func isRestore(_ event: LabEvent) -> Bool {
        event.name == RestoreEvent.eventName
            || event.name == FaultStateEvent.eventName
                && FaultStateEvent(event)?.record.isRestore == true
    }

    /// Whether it has watches, leases or permissions, which `checkOrder` leaves out.
    package func needsEvaluation(_ history: History) -> Bool {
        self.expectations.watch && !history.watches.isEmpty
            || self.expectations.lease && !history.leaseCalls.isEmpty
            || self.expectations.users && history.hasUsers
    }

    /// Checks everything, at a cost that grows with the whole history.
    ///
    /// Beside other clients, `checkOrder` finds some violations only every few thousand operations.
    package func judge(_ history: History) -> CheckOutcome {
        RunEvaluation(of: history, against: self.expectations, effort: .brief).outcome
    }
}
