import Checkers
import Histories

extension RunCourse {
    /// The time from the loss of the leader to the next acknowledged operation of a class.
    ///
    /// A late response from the old term does not count, and neither does time without a quorum. Nil if
    /// the fault caused no election, or the load ended first.
    package func timeToFirst(_ wanted: OperationClass, after outage: FaultOutage) -> Int64? {
        guard case .changed(_, _, let term) = outage.leadership, !outage.isElectionCutShort,
            let loss = outage.vacancy?.lowerBound
        else { return nil }
        let (operations, loadEnd) = (self.history.operations, self.timeline.loadEnd)
        let oldest = operations.countInFront { $0.call < loss - self.setup.clientTimeout }
        var first = Int64.max
        for operation in operations[oldest...] {
            guard operation.call < min(first, loadEnd) else { break }
            if operation.ret >= loss,
                operation.call > loss || operation.term >= term,
                self.history.acknowledges(operation, as: wanted)
            {
                first = min(first, operation.ret)
            }
        }
        return first == .max ? nil : self.majority.length(within: loss..<first)
    }
}
