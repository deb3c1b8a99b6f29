import Faults

/// Turns the waits and losses of single packets into harness delays, in nanoseconds.
///
/// A relay at its capacity holds each packet briefly, but slows a transfer for as long as it is behind.
/// Waits that overlap therefore count as one delay.
package struct RelayLateness {
    /// The delay for a lost packet: TCP's initial retransmission timeout, which makes a run Inconclusive.
    package static let lossDelay: Int64 = 1_000_000_000

    private var period: ClosedRange<Int64>?

    package init() {}

    /// The delay up to `now`, when a packet's wait for the relay ends.
    package mutating func delay(afterWaiting wait: Int64, until now: Int64) -> Int64 {
        guard wait >= DelayLog.lengthMin else { return wait }
        var start = now - wait
        if let period = self.period, period.contains(start) { start = period.lowerBound }
        self.period = start...now
        return now - start
    }
}
