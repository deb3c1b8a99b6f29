import Checkers

/// A period in which clients needed one class of operation, and none was acknowledged.
package struct Outage: Sendable, Hashable {
    /// The gap that clients saw.
    package var time: Range<Int64>
    /// Whether it ended before the load did.
    package var isClosed = true
    /// The parts of `time` with a quorum and without a restore, ascending.
    package var counted: [Range<Int64>] = []
    /// The position of its fault in `RunCourse.faults`; nil if no fault explains it.
    package var fault: Int?

    /// The length of the whole gap, in nanoseconds.
    package var gap: Int64 { Int64(self.time.count) }
    /// The length that limits apply to.
    package var length: Int64 { self.counted.reduce(0) { $0 + Int64($1.count) } }
    package var withoutQuorum: Int64 { self.gap - self.length }

    /// The figure of a period with requests and no outage.
    static func empty(at time: Int64) -> Outage { Outage(time: time..<time) }

    /// The part from a time on.
    func suffix(from start: Int64) -> Outage {
        var part = self
        part.time = self.time.clamped(to: start..<Int64.max)
        part.counted = self.counted.map { $0.clamped(to: part.time) }.filter { !$0.isEmpty }
        return part
    }
}

extension Sequence<Outage> {
    /// The outage with the most time that counts against a limit.
    package var longest: Outage? { self.max { ($0.length, $0.gap) < ($1.length, $1.gap) } }
}

extension [Outage] {
    /// The outages of an ascending list that overlap a period.
    package func overlapping(_ time: Range<Int64>) -> ArraySlice<Outage> {
        self[self.countInFront { $0.time.upperBound <= time.lowerBound }...]
            .prefix { $0.time.lowerBound < time.upperBound }
    }
}
