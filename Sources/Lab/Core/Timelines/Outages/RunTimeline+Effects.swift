import Faults
import LabEvents

extension RunTimeline {
    /// The time in which a fault can keep the cluster from serving.
    ///
    /// An operation that the lab gave up at `failure` has no end, but its effect is over when its members run again.
    func effect(of fault: FaultRecord, failure: Int64?, until end: Int64) -> Range<Int64> {
        var stop = fault.window(until: end).upperBound
        if fault.isOperation, let failure {
            let absences = fault.hit.flatMap { member in
                self.spans(of: member).drop { $0.time.upperBound <= failure }
                    .prefix { $0.state != .running }
            }
            stop = absences.map(\.time.upperBound).reduce(failure, max)
        }
        return fault.onset..<max(fault.onset, stop)
    }
}
