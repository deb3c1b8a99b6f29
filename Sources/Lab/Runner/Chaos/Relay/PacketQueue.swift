import NIOCore

/// The packets in flight on one link, which leave in the order of their arrival.
///
/// Each passes the bandwidth limit first, and then waits for the latency. Times are in nanoseconds.
package struct PacketQueue {
    private struct Entry {
        let frame: RelayedFrame
        /// The draw for the jitter, from -1 to 1.
        let jitter: Double
        /// The time at which its last byte passes the bandwidth limit.
        var passage: Int64
    }

    /// Bounds the memory at about 50 MB, which is more than several TCP windows.
    private static let countMax = 32_768

    private var condition = LinkCondition.open
    private var entries = CircularBuffer<Entry>()
    private var busyUntil: Int64 = 0
    /// No packet is due before its predecessor, or before the last change of the condition.
    private var earliest: Int64 = 0

    package init() {}

    /// The longest wait at a bandwidth limit, whose buffer holds 100 ms of traffic and at least 16 KiB.
    ///
    /// Like a router, the link drops the excess. Otherwise TCP would queue minutes of traffic.
    static func backlogMax(of condition: LinkCondition) -> Int64 {
        guard condition.bytesPerSecond != nil else { return 0 }
        return max(100_000_000, condition.transmissionTime(of: 16_384))
    }

    /// Adds a packet, or drops it if the link's buffer is full.
    ///
    /// - Returns: False if the link had room for it, but the lab's memory did not.
    @discardableResult
    package mutating func append(_ frame: RelayedFrame, at arrival: Int64, jitter: Double) -> Bool {
        let length = self.condition.transmissionTime(of: frame.payloadBytes)
        let passage = max(self.busyUntil, arrival) + length
        let fits = length == 0 || passage - arrival <= Self.backlogMax(of: self.condition)
        guard fits else { return true }
        guard self.entries.count < Self.countMax else { return false }
        self.busyUntil = passage
        self.entries.append(Entry(frame: frame, jitter: jitter, passage: passage))
        return true
    }

    /// Applies a condition to the waiting packets too, so that a heal releases them.
    package mutating func change(to condition: LinkCondition, at now: Int64) {
        guard condition != self.condition else { return }
        self.condition = condition
        self.earliest = now
        self.busyUntil = min(self.busyUntil, now)
        for index in self.entries.indices where self.entries[index].passage > now {
            self.busyUntil += condition.transmissionTime(of: self.entries[index].frame.payloadBytes)
            self.entries[index].passage = self.busyUntil
        }
    }

    /// The time at which the first packet is due.
    package var nextDue: Int64? {
        self.entries.first.map {
            max(self.earliest, $0.passage + self.condition.delay(jitter: $0.jitter))
        }
    }

    /// Removes the first packet if it is due.
    package mutating func take(at now: Int64) -> (frame: RelayedFrame, lateness: Int64)? {
        guard let due = self.nextDue, due <= now else { return nil }
        self.earliest = due
        return (self.entries.removeFirst().frame, now - due)
    }
}
