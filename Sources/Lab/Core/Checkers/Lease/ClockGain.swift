/// A clock fault that lets a member's leases expire sooner on the clients' clock.
package struct ClockGain: Hashable, Sendable {
    package let time: ClosedRange<Int64>
    private let jump: Int64
    private let rate: Double

    /// A forward jump of so many nanoseconds at some moment of `time`, and a speed throughout it.
    package init(during time: ClosedRange<Int64>, jump: Int64 = 0, rate: Double = 1) {
        self.time = time
        self.jump = max(0, jump)
        self.rate = max(1, rate)
    }

    /// The earliest expiry of a lease that would otherwise live from `start` to `end`.
    fileprivate func expiry(from start: Int64, to end: Int64) -> Int64 {
        guard start <= self.time.upperBound, self.time.lowerBound < end else { return end }
        let begin = max(start, self.time.lowerBound)
        let remaining = Double(max(0, end - begin - self.jump))
        let gain = (Double(self.time.upperBound) - Double(begin)) * (self.rate - 1)
        return begin + Int64(max(remaining / self.rate, remaining - gain))
    }
}

extension LeaseOptions {
    /// The earliest time at which a lease may expire after a grant or renewal for `ttl` seconds.
    package func earliestExpiry(ofRenewalAt call: Int64, ttl: Int64) -> Int64 {
        // A response may claim any TTL; a century is as good as more.
        let end = call + Int64(min(Double(ttl) * 1e9 * (1 - self.clockDriftMax), 3e18))
        return self.clockGains.reduce(end) { $1.expiry(from: call, to: $0) }
    }
}
