package import Basics
import HeapModule

/// Holds some packets of one link for a random time, so that later ones overtake them.
///
/// Datagrams are held one by one. TCP would soon send a held segment again, so a connection is held
/// as a whole: it alternates at random between periods in which it passes and in which it waits.
/// Times are in nanoseconds.
package struct PacketShuffler {
    private struct Entry: Comparable {
        let frame: RelayedFrame
        let due: Int64
        /// Keeps the segments of a connection in order.
        let number: Int

        static func == (left: Entry, right: Entry) -> Bool { left.number == right.number }

        static func < (left: Entry, right: Entry) -> Bool {
            (left.due, left.number) < (right.due, right.number)
        }
    }

    /// The share of the datagrams and periods that are held, and of the datagrams that are duplicated.
    private static let share = 0.25
    /// Bounds the memory at about 50 MB; further packets pass at once.
    private static let countMax = 32_768
    private static let connectionsMax = 4_096

    private var random: SeededRandom
    private var condition = LinkCondition.open
    private var entries = Heap<Entry>()
    private var count = 0
    private var periods: [UInt32: (end: Int64, holds: Bool)] = [:]
    /// The time at which the fault ended, and released all packets.
    private var releasedAt: Int64?

    package init(random: SeededRandom) { self.random = random }

    package mutating func change(to condition: LinkCondition, at now: Int64) {
        if condition.holdMax != self.condition.holdMax {
            self.periods = [:]
            self.releasedAt = condition.holdMax == 0 ? now : nil
        }
        self.condition = condition
    }

    /// Takes a packet, and returns how many copies of it pass at once.
    package mutating func admit(_ frame: RelayedFrame, at now: Int64) -> Int {
        guard self.condition.holdMax > 0, self.entries.count < Self.countMax else { return 1 }
        if let connection = frame.connection {
            let period = self.period(of: connection, at: now)
            if period.holds { self.hold(frame, until: period.end) }
            return period.holds ? 0 : 1
        }
        var passing = self.condition.duplicates && self.random.chance(Self.share) ? 2 : 1
        for _ in 0..<passing where self.random.chance(Self.share) {
            self.hold(frame, until: now + self.drawTime())
            passing -= 1
        }
        return passing
    }

    /// The time at which the first held packet is due.
    package var nextDue: Int64? { self.entries.min.map { min($0.due, self.releasedAt ?? .max) } }

    /// Removes the first held packet if it is due.
    package mutating func take(at now: Int64) -> RelayedFrame? {
        guard let due = self.nextDue, due <= now else { return nil }
        return self.entries.removeMin().frame
    }

    private mutating func period(of connection: UInt32, at now: Int64) -> (end: Int64, holds: Bool)
    {
        if let period = self.periods[connection], period.end > now { return period }
        if self.periods.count >= Self.connectionsMax { self.periods = [:] }
        let period = (end: now + self.drawTime(), holds: self.random.chance(Self.share))
        self.periods[connection] = period
        return period
    }

    private mutating func drawTime() -> Int64 {
        1 + Int64(self.random.below(Int(self.condition.holdMax)))
    }

    private mutating func hold(_ frame: RelayedFrame, until due: Int64) {
        self.count += 1
        self.entries.insert(Entry(frame: frame, due: due, number: self.count))
    }
}
