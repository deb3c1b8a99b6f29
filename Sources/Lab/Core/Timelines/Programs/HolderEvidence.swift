import Faults
import LabEvents

/// A time in which an instance is known to have worked as the holder of a resource.
package struct Tenure: Sendable, Hashable, Period {
    package let instance: String
    package let time: Range<Int64>
    /// The times at which it may really have begun.
    let start: ClosedRange<Int64>
}

/// What shows who held one resource: the key of an election, or the lines that a program printed.
protocol HolderEvidence {
    /// Ascending, and without overlaps.
    var tenures: [Tenure] { get }

    /// The holder that a fault hit, and the times at which it may have become the holder.
    func holder(hitBy fault: FaultRecord) -> (instance: String, since: ClosedRange<Int64>)?

    /// The parts of a period in which there may have been a holder that `tenures` lacks.
    func unknown(during time: Range<Int64>) -> [UnknownTime]
}

extension Tenure {
    /// The time for a line to reach the lab, in nanoseconds.
    package static let resolution: Int64 = 100_000_000
}
