/// The time from the end of a step until writes are acknowledged and each member that it hit is back.
package struct Recovery: Interruption, Sendable, Hashable {
    /// If its end was not seen, it lasts until the last sign that the cluster had not recovered.
    package var time: Range<Int64>
    /// Its spans, up to the first acknowledged write.
    package var timeline: AvailabilityTimeline
    /// Why its end was not seen; nil if it was.
    package var whyOpen: UnknownReason?
    package var fault: Int?
    /// Whether its length is the step's alone, and no other step or start of a client is part of it.
    package internal(set) var isMeasured = false
    /// False if it began with the final heal, after which the workload no longer runs.
    package internal(set) var isInLoad = true

    package var isClosed: Bool { self.whyOpen == nil }
    package var isOver: Bool { self.isClosed }
}
