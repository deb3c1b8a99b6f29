/// Writes the bounds of a time, with no more digits than its resolution supports and its limits need.
package struct TimeResolution: Sendable, Hashable {
    private static let millisecond: Int64 = 1_000_000
    private static let second: Int64 = 1_000_000_000

    /// For a time that no poll or request limits: about three digits.
    package static let fine = TimeResolution(10 * Self.millisecond)

    package let nanoseconds: Int64
    /// No rounding moves a bound across one of these.
    private var limits: [Int64] = []

    package init(_ nanoseconds: Int64) { self.nanoseconds = nanoseconds }

    /// The same resolution for a time that is compared with these limits.
    package func limited(by limits: [Int64]) -> TimeResolution {
        var resolution = self
        resolution.limits += limits
        return resolution
    }

    /// Whether the bounds differ by no more than the resolution of the start and that of the end.
    package func isNarrow(_ bounds: Bounds) -> Bool {
        guard let most = bounds.most else { return false }
        return (most &- bounds.least) / 2 <= self.nanoseconds
    }

    /// `1.4 s`, `1.0 s to 2.1 s`, `up to 2.1 s`, `under 0.1 s`, `over 1.9 s` or `unknown`.
    ///
    /// A single number is the rounded upper bound, and stands for narrow bounds with no limit between them.
    /// All other numbers are rounded outwards.
    package func text(of bounds: Bounds) -> String {
        guard !bounds.isUnknown else { return "unknown" }
        guard let most = bounds.most else {
            return "over \(self.rounded(bounds.least, .down, keepsNonzero: true).text)"
        }
        let unseen = self.rounded(self.nanoseconds, .up)
        if most < self.nanoseconds, self.hasNoLimit(between: 0, and: unseen.time) {
            return "under \(unseen.text)"
        }
        let isSingle =
            self.isNarrow(bounds) && (bounds.least >= self.step || bounds.least == most)
            && self.hasNoLimit(between: bounds.least, and: most)
        if isSingle { return self.rounded(most, .nearest, keepsNonzero: true).text }
        let least = self.rounded(bounds.least, .down)
        let upper = self.rounded(most, .up).text
        return least.time > 0 ? "\(least.text) to \(upper)" : "up to \(upper)"
    }

    /// A time that is known exactly, such as a part of an outage.
    package func text(of time: Int64) -> String { self.text(of: Bounds(exactly: time)) }

    /// The same text after a verb such as "lasted".
    package func duration(of bounds: Bounds) -> String {
        bounds.isUnknown ? "an unknown time" : self.text(of: bounds)
    }

    private enum Direction { case down, nearest, up }

    private struct Rounded {
        var time: Int64
        /// The value of the last digit, a power of ten.
        var step: Int64

        init(_ time: Int64, to step: Int64, _ direction: Direction) {
            let (steps, rest) = time.quotientAndRemainder(dividingBy: step)
            let isRaised = direction == .up ? rest > 0 : direction == .nearest && 2 * rest >= step
            self.time = (steps + (isRaised ? 1 : 0)) * step
            self.step = step
        }

        var text: String {
            let isShort =
                self.time < TimeResolution.second && self.step < 100 * TimeResolution.millisecond
            let units: [(size: Int64, name: String)] = [
                (1_000_000, "ms"), (1_000, "µs"), (1, "ns"),
            ]
            let small = units.first { max(self.time, self.step) >= $0.size } ?? units[0]
            let (size, name) = isShort ? small : (TimeResolution.second, "s")
            let (whole, rest) = self.time.quotientAndRemainder(dividingBy: size)
            guard self.step < size else { return "\(whole) \(name)" }
            // The leading 1 keeps the zeros of the fraction.
            return "\(whole).\("\((size + rest) / self.step)".dropFirst()) \(name)"
        }
    }

    /// The value of the last digit, unless a limit needs more.
    private var step: Int64 {
        switch self.nanoseconds / Self.millisecond {
        case ..<5: Self.millisecond
        case ..<50: 10 * Self.millisecond
        case ..<1_000: 100 * Self.millisecond
        default: Self.second
        }
    }

    private func rounded(
        _ time: Int64,
        _ direction: Direction,
        keepsNonzero: Bool = false
    ) -> Rounded {
        // The times of a damaged file must not overflow.
        let time = min(max(0, time), Int64.max / 2)
        var rounded = Rounded(time, to: self.step, direction)
        while !self.hasNoLimit(between: rounded.time, and: time)
            || keepsNonzero && rounded.time == 0 && time > 0
        {
            rounded = Rounded(time, to: rounded.step / 10, direction)
        }
        return rounded
    }

    private func hasNoLimit(between one: Int64, and other: Int64) -> Bool {
        self.limits.allSatisfy { (one <= $0) == (other <= $0) }
    }
}
