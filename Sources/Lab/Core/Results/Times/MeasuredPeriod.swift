package import Histories

/// What outages and elections have in common.
package struct MeasuredPeriod: Sendable, Hashable {
    /// From the first to the last evidence of it.
    package let time: Range<Int64>
    /// The length that limits apply to.
    package let bounds: Bounds
    /// The length with the excluded time, as clients saw it.
    package let wholeBounds: Bounds
    /// The parts of `time` that count against no limit.
    package var withoutQuorum: Int64 = 0
    /// The longest part that counts, and in which the system cannot have served.
    package var longestKnownPart: Int64 = 0
    /// The parts in which the lab itself was late.
    package var harnessDelay: Int64 = 0
    /// The position in `RunTimes.steps` of the step in whose row it counts.
    package var step: Int?

    package init(_ time: Range<Int64>, bounds: Bounds, wholeBounds: Bounds) {
        self.time = time
        self.bounds = bounds
        self.wholeBounds = wholeBounds
    }

    /// Whether none of its time counts against a limit.
    package var isExcluded: Bool { self.withoutQuorum == self.time.count }
}
