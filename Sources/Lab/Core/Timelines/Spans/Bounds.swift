package import Histories

/// A figure of a run, which is known only to lie between two values.
package struct Bounds: Sendable, Hashable, Codable {
    private enum CodingKeys: String, CodingKey {
        case least = "min"
        case most = "max"
        case reasons
    }

    package var least: Int64
    /// Nil if there is no upper bound, as for an outage whose end was not seen.
    package var most: Int64?
    /// The clauses that say why the two differ, the weightiest first.
    package var reasons: [String]

    package init(least: Int64, most: Int64?, reasons: [String] = []) {
        self.least = least
        self.most = most
        self.reasons = reasons
    }

    /// The comparison that decides every limit.
    package func status(under limit: Int64) -> RunStatus {
        if self.least > limit { return .violated }
        guard let most = self.most, most <= limit else { return .inconclusive }
        return .holds
    }

    /// The same figure without a lower bound.
    package func lowered(because reason: UnknownReason) -> Bounds {
        Bounds(least: 0, most: self.most, reasons: [reason.clause] + self.reasons)
    }

    /// The same figure without an upper bound.
    func opened(because reason: UnknownReason) -> Bounds {
        Bounds(least: self.least, most: nil, reasons: [reason.clause] + self.reasons)
    }
}
