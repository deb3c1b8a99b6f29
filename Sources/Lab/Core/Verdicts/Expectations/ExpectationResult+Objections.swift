import Checkers
import Histories

extension ExpectationResult {
    /// The same result, unless it is met and the findings of the other checks contradict its claim.
    func reconciled(with findings: Findings) -> Self {
        guard self.status == .holds, self.isApplicable else { return self }
        if findings.outcome.violations.contains(where: { $0.kind.contradicts(self.name) }) {
            return Self.notApplicable("another check did not pass").named(self.name)
        }
        guard self.name == .progress else { return self }
        let objection =
            findings.outcome.undecided.first { [.noRecovery, .faultNotHealed].contains($0.reason) }
            ?? findings[.finalReadsSucceeded]?.doubts.first
            ?? findings[.probesPassed]?.doubts.first { $0.reason == .faultNotHealed }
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
