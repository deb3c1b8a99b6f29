import Checkers
import Faults
import Histories
import LabEvents

extension ExpectationResult {
    /// The same result, unless it is met and the rest of the run contradicts its claim.
    ///
    /// - Parameters:
    ///   - outcome: The violations and doubts of the run.
    ///   - unread: The doubts about members that served no final read.
    ///   - faults: The faults of the run.
    /// - Returns: An undecided or inapplicable result in that case.
    func reconciled(with outcome: CheckOutcome, unread: [Undecided], faults: [FaultRecord]) -> Self
    {
        guard self.status == .holds, self.isApplicable else { return self }
        if outcome.violations.contains(where: { $0.kind.contradicts(self.name) }) {
            return Self.notApplicable("another check did not pass").named(self.name)
        }
        guard self.name == .progress else { return self }
        let doubts = outcome.undecided.filter {
            [.noRecovery, .faultNotHealed].contains($0.reason)
        }
        let objection =
            (doubts + unread).first?.sentence
            ?? faults.first { $0.outcome == .notHealed }?.complaint
        return objection.map { Self.undecided($0).named(self.name) } ?? self
    }
}

extension Violation.Kind {
    /// Whether it breaks the guarantee of a check, whichever checker has found it.
    fileprivate func contradicts(_ check: CheckName) -> Bool {
        switch self.subject {
        case .watches: check == .watch
        case .leases: check == .lease
        case .locks: check == .lock
        case .permissions: check == .users
        case .data, .members:
            self == .watchDiffers && check == .watch
                || self == .membersDiffer && check == .agreement
        }
    }
}
