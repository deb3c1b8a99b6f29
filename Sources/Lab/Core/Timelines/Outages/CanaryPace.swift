/// Decides whether the canary sends a request to a member at which earlier ones of its kind are still open.
///
/// A request that hangs says nothing about the time after its call, so the canary never waits for a timeout.
/// It slows down instead, because each open request to a system takes a process.
package struct CanaryPace: Sendable {
    /// The most requests that it adds to `openMax`.
    private static let extraMax: Int64 = 16
    /// A longer interval would divide an outage.
    private static let slowIntervals: ClosedRange<Int64> = 400_000_000...1_200_000_000

    private let openMax: Int
    private let slowInterval: Int64
    private let extra: Int
    private var open = 0
    private var lastCall = Int64.min

    /// It slows down with `openMax` open requests; the timeout is in nanoseconds.
    package init(openMax: Int, timeout: Int64) {
        self.openMax = openMax
        self.slowInterval = min(
            max(Self.slowIntervals.lowerBound, timeout / 8),
            Self.slowIntervals.upperBound
        )
        self.extra = Int(min(Self.extraMax, timeout / self.slowInterval))
    }

    /// Returns whether a request is to be sent now, and if so counts it as open.
    package mutating func begin(at now: Int64) -> Bool {
        let isDue =
            self.open < self.openMax + self.extra && self.lastCall <= now - self.slowInterval
        guard self.open < self.openMax || isDue else { return false }
        self.open += 1
        self.lastCall = now
        return true
    }

    package mutating func end() { self.open -= 1 }
}
