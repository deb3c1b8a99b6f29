import Histories

/// A period in which one class of operation was tried, and none was acknowledged.
package struct Outage: Interruption, Sendable, Hashable {
    /// From the first request that was open after an acknowledgement to the next acknowledgement.
    package var time: Range<Int64>
    /// Whether it ended before the requests did.
    package var isClosed = true
    package var counted: [Range<Int64>] = []
    /// The longest known, counted time in which the store may have served, but had no request.
    var untried: Int64 = 0
    /// The parts in which the lab was starting a member's clients or sent it nothing, or some keys were served.
    package var unknown: [Range<Int64>] = []
    /// Those of them that are so long that there may have been two outages.
    var breaks: [Range<Int64>] = []
    /// The breaks in which a member that may have served had no request.
    var unasked: [Range<Int64>] = []
    /// The unknown parts in which some keys were served; see `PartialOutages`.
    var partial: [Range<Int64>] = []
    package var fault: Int?
    /// The positions of the other faults that were in effect during it, and may have prolonged it.
    package var otherFaults: [Int] = []

    /// The length of the whole gap, in nanoseconds.
    package var gap: Int64 { Int64(self.time.count) }
    /// Even the canary notices the end of an outage only with its next request.
    package var error: Int64 { max(self.untried, History.canaryInterval) }
    package var unaskedLength: Int64 { self.unasked.parts(of: self.time).length }
    package var partialLength: Int64 { self.partial.parts(of: self.time).length }
    package var isPartial: Bool { self.partialLength > 0 }
    package var withoutQuorum: Int64 { self.gap - self.length }

    package var uncertainty: Int64 {
        let known = self.counted.flatMap(self.unknown.gaps)
        let longest = self.breaks.gaps(in: self.time).map { known.parts(of: $0).length }.max() ?? 0
        return self.error + self.length - longest
    }

    package var lowerEnd: Int64? {
        let excess = self.uncertainty - self.error
        return excess > 0 ? self.length - excess : nil
    }

    /// The figure of a period with requests and no outage.
    static func empty(at time: Int64) -> Outage { Outage(time: time..<time) }

    /// The part from a time on.
    func suffix(from start: Int64) -> Outage {
        var part = self
        part.time = self.time.clamped(to: start..<Int64.max)
        part.counted = self.counted.parts(of: part.time)
        part.unknown = self.unknown.parts(of: part.time)
        return part
    }
}

extension Sequence<Outage> {
    /// The outage with the most time that counts against a limit.
    package var longest: Outage? { self.max { ($0.length, $0.gap) < ($1.length, $1.gap) } }
}
