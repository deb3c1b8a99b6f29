package import Checkers
package import Histories

extension CheckOutcome {
    package var status: RunStatus {
        if !self.violations.isEmpty { return .violated }
        return self.undecided.isEmpty ? .holds : .inconclusive
    }

    /// Adds the parts of another outcome that are new.
    mutating func append(_ other: CheckOutcome) {
        self.violations += other.violations.filter { !self.violations.contains($0) }
        for undecided in other.undecided { self.append(undecided) }
    }

    mutating func append(_ undecided: Undecided) {
        if !self.undecided.contains(undecided) { self.undecided.append(undecided) }
    }

    mutating func doubt(_ reason: Undecided.Reason, _ sentence: String) {
        self.append(Undecided(reason, sentence))
    }
}
