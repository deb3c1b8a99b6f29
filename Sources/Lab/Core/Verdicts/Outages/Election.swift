import Checkers

/// The loss of a leader, and the wait for the next.
package struct Election: Sendable, Hashable {
    package var oldLeader: String
    /// Nil if no leader was observed until the end of the run.
    package var newLeader: String?
    /// The new leader's term.
    package var term: Int64?
    /// From the end of the old leader's service to the first evidence of the new one.
    package var time: Range<Int64>
    /// The parts of `time` with a quorum and without a restore, ascending.
    var counted: [Range<Int64>]
    /// Whether a restore overlaps it, so that its length is only a lower bound.
    package var isCutShort: Bool
    /// The position of its fault in `RunCourse.faults`; nil if no fault explains it.
    package var fault: Int?

    /// The length that limits apply to, in nanoseconds.
    package var length: Int64 { self.counted.reduce(0) { $0 + Int64($1.count) } }
}

extension [Election] {
    /// The elections of an ascending list that overlap a period.
    package func overlapping(_ time: Range<Int64>) -> ArraySlice<Election> {
        self[self.countInFront { $0.time.upperBound <= time.lowerBound }...]
            .prefix { $0.time.lowerBound < time.upperBound }
    }
}
