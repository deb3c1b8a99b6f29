import Faults
import Histories
import Timelines

/// What a limit applies to, with the words for each result.
///
/// Nothing in it depends on the limit.
struct Figure {
    /// The subject of a sentence, such as "The longest write outage".
    var noun: String
    var bounds: Bounds
    var observed: ExpectationResult.Observation
    var evidence: [Evidence]
    /// The sentence of a violation, and what shows it.
    var excess: (sentence: String, witness: String)
    /// The details of the part that has the upper bound.
    var widest = ""
    /// A remark on a result that holds.
    var note = ""

    /// The result of any limit.
    func result(under limit: ExpectationResult.Limit) -> ExpectationResult {
        switch self.bounds.status(under: limit.amount) {
        case .holds:
            return .met(self.evidence, observed: self.observed, note: self.note)
        case .violated:
            return .violated(
                self.excess.sentence,
                witness: self.excess.witness,
                observed: self.observed,
                evidence: self.evidence
            )
        case .inconclusive:
            let reasons = self.bounds.reasons.joined(separator: ", and ")
            return .undecided(
                "\(self.noun) may have exceeded \(limit.bound). It was \(limit.text(of: self.bounds)),"
                    + " because \(reasons.isEmpty ? UnknownReason.resolution.clause : reasons).",
                detail: self.widest,
                observed: self.observed,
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

    fileprivate func text(of bounds: Bounds) -> String {
        guard let most = bounds.most else {
            return bounds.least > 0 ? "at least \(self.text(of: bounds.least))" : "unknown"
        }
        let upper = self.text(of: most)
        return bounds.least > 0 ? "\(self.text(of: bounds.least)) to \(upper)" : "up to \(upper)"
    }

    private func text(of amount: Int64) -> String {
        switch self {
        case .time: TimeLimit.rounded(amount)
        case .share: RequestCount.text(ofShare: Double(amount) / 1e6)
        default: "\(amount)"
        }
    }
}

extension [Bounds] {
    /// The bounds of the greatest of these figures.
    var maximum: Bounds {
        let widest = self.max { ($0.most ?? .max) < ($1.most ?? .max) } ?? Bounds(least: 0, most: 0)
        return Bounds(
            least: self.map(\.least).max() ?? 0,
            most: widest.most,
            reasons: widest.reasons
        )
    }
}

extension UnknownReason {
    /// The rest of the load could have lowered a share or a percentile.
    static let unfinishedLoad = Self("a part of the load is missing")
}
