/// The time from the end of a step until writes are acknowledged and each member that it hit has answered.
package struct Recovery: Interruption, Sendable, Hashable {
    /// If its end was not seen, it lasts until the last sign that the cluster had not recovered.
    package var time: Range<Int64>
    package var timeline: Timeline
    package var isClosed: Bool
    package var fault: Int?
    /// Whether its length is the step's alone, and no other step or start of a client is part of it.
    var isMeasured: Bool

    package var isOver: Bool { self.isClosed }
    /// Its least length, unless that is its length.
    package var lowerEnd: Int64? { self.isMeasured ? nil : self.bounds.least }
}
