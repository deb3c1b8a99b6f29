import Faults
import Histories
import Timelines

/// What a limit applies to, with the words for each result.
///
/// Its bounds do not depend on the limit.
struct Figure {
    /// The subject of a sentence, such as "The longest write outage".
    var noun: String
    var bounds: Bounds
    /// The resolution, if the figure is a time.
    var resolution = TimeResolution.fine
    /// Nil for a time, whose bounds are shown.
    var observed: ExpectationResult.Observation?
    var evidence: [Evidence]
    /// The sentence of a violation, and what shows it.
    var excess: (sentence: String, witness: String)
    /// The details of the part that has the upper bound.
    var widest = ""
    /// A remark on a result that holds.
    var note = ""

    /// The result of any limit.
    func result(under limit: ExpectationResult.Limit) -> ExpectationResult {
        let time = ExpectationResult.Observation(
            self.bounds,
            self.resolution.limited(by: [limit.amount])
        )
        let observed = self.observed ?? time
        switch self.bounds.status(under: limit.amount) {
        case .holds:
            return .met(self.evidence, observed: observed, note: self.note)
        case .violated:
            return .violated(
                self.excess.sentence,
                witness: self.excess.witness,
                observed: observed,
                evidence: self.evidence
            )
        case .inconclusive:
            let reasons = self.bounds.reasons.joined(separator: ", and ")
            return .undecided(
                "\(self.noun) may have exceeded \(limit.bound). It was \(limit.text(of: self.bounds) ?? time.description),"
                    + " because \(reasons.isEmpty ? UnknownReason.resolution.clause : reasons).",
                detail: self.widest,
                observed: observed,
                evidence: self.evidence
            ).statingFigure()
        }
    }
}

extension ExpectationResult.Limit {
    /// In the unit of its figure: nanoseconds, parts per million or a count.
    fileprivate var amount: Int64 {
        switch self {
        case .time(let time): time
        case .share(let share): share.partsPerMillion
        case .count(let number): Int64(number)
        case .yes, .exitStatus, .isolation: preconditionFailure("\(self) limits no figure")
        }
    }

    /// Nil for a time.
    fileprivate func text(of bounds: Bounds) -> String? {
        if case .time = self { return nil }
        guard let most = bounds.most else {
            return bounds.least > 0 ? "at least \(self.text(of: bounds.least))" : "unknown"
        }
        let upper = self.text(of: most)
        return bounds.least > 0 ? "\(self.text(of: bounds.least)) to \(upper)" : "up to \(upper)"
    }

    private func text(of amount: Int64) -> String {
        guard case .share = self else { return "\(amount)" }
        return RequestCount.text(ofShare: Double(amount) / 1e6)
    }
}

extension UnknownReason {
    /// The rest of the load could have lowered a share or a percentile.
    static let unfinishedLoad = Self("a part of the load is missing")
}
