import Checkers
package import Histories

/// Looks for violations in a history that is still growing.
///
/// Open operations count as having an unknown outcome, so a violation in a prefix of a history is one
/// in the whole. It never says that all is well; the judgement at the end does.
package struct OnlineCheck: Sendable {
    private let expectations: Expectations
    private var sweep: OnlineSweep

    package init(held expectations: Expectations) {
        var expectations = expectations
        // Lost writes show only in the final reads.
        expectations.lostAcks = nil
        self.expectations = expectations
        self.sweep = OnlineSweep(options: SweepOptions(expectations, .brief))
    }

    /// Checks linearizability, at a cost that grows with the operations since the last call.
    package mutating func checkOrder(_ history: History) -> Finding? {
        guard self.expectations.linearizable else { return nil }
        return self.sweep.advance(history).map(Finding.init)
    }

    /// Checks watches, leases and permissions, at a cost that grows with the whole history.
    package func checkGuarantees(_ history: History) -> Finding? {
        let isWanted =
            self.expectations.watch && !history.watches.isEmpty
            || self.expectations.lease && !history.leaseCalls.isEmpty
            || self.expectations.users && history.hasUsers
        guard isWanted else { return nil }
        return Judgement(of: history, held: self.expectations, effort: .brief).outcome.findings
            .first
    }
}
