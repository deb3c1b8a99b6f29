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

    package init(exactly value: Int64) { self.init(least: value, most: value) }

    /// Whether nothing is known of it.
    package var isUnknown: Bool { self.least <= 0 && self.most == nil }

    /// The comparison that decides every limit.
    package func status(under limit: Int64) -> RunStatus {
        if self.least > limit { return .violated }
        guard let most = self.most, most <= limit else { return .inconclusive }
        return .holds
    }
}

extension [Bounds] {
    /// The bounds of the greatest of these figures.
    package var maximum: Bounds {
        let widest = self.max { ($0.most ?? .max) < ($1.most ?? .max) } ?? Bounds(least: 0, most: 0)
        return Bounds(
            least: self.map(\.least).max() ?? 0,
            most: widest.most,
            reasons: widest.reasons
        )
    }
}
