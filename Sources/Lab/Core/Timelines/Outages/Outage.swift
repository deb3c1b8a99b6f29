import Histories

/// A period in which one class of operation was tried, and none was acknowledged.
package struct Outage: Interruption, Sendable, Hashable {
    /// From the first request that was open after an acknowledgement to the next acknowledgement.
    package var time: Range<Int64>
    /// Its spans, from the earlier acknowledgement on.
    package var timeline = AvailabilityTimeline()
    /// Whether it ended before the requests did.
    package var isClosed = true
    package var isOver = true
    package var fault: Int?
    /// The positions of the other steps that were active during it, ascending.
    package var otherFaults: [Int] = []

    /// Whether it stands for a period with requests and no outage.
    package var isEmpty: Bool { self.time.isEmpty }
    /// Whether some keys were served during it.
    package var isPartial: Bool { self.length(because: .someKeys) > 0 }

    /// Whether the step at a position is one of `otherFaults`.
    func overlaps(step position: Int) -> Bool {
        self.otherFaults[self.otherFaults.countInFront { $0 < position }...].first == position
    }

    /// The figure of a period with requests and no outage.
    static func empty(at time: Int64) -> Outage { Outage(time: time..<time) }

    /// The part from a time on.
    func suffix(from start: Int64) -> Outage {
        var part = self
        part.time = self.time.clamped(to: start..<Int64.max)
        part.timeline = self.timeline.part(during: start..<Int64.max)
        return part
    }
}
