import Faults

/// The times after a leader's failure between which a follower starts an election, in nanoseconds.
package struct ElectionBound: Sendable, Hashable, Codable {
    package var from: Int64
    package var to: Int64

    /// Takes the heartbeat interval and the election timeout in milliseconds; nil if they are invalid.
    ///
    /// A tick is one heartbeat interval. With a timeout of n ticks, a follower waits for n to 2n - 1 ticks.
    /// The last heartbeat may be one tick older than the failure, and the first tick may follow it at once.
    package init?(heartbeat: Int64, timeout: Int64) {
        guard heartbeat > 0, heartbeat <= timeout, timeout <= 3_600_000 else { return nil }
        let ticks = timeout / heartbeat
        self.from = max(0, ticks - 2) * heartbeat * 1_000_000
        self.to = (2 * ticks - 1) * heartbeat * 1_000_000
    }

    var text: String { "\(SpanText.seconds(self.from))–\(SpanText.seconds(self.to)) s" }
}
