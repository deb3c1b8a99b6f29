package import Histories

/// The acknowledgements of one class of operation during the load, and the outages between them.
package struct Acknowledgements: Sendable {
    /// The times of the acknowledgements, ascending.
    package let moments: [Int64]
    /// From the first request of this class to the end of the load; empty without a request.
    package let load: Range<Int64>
    /// Ascending.
    package internal(set) var outages: [Outage]
    /// The longest time without an acknowledgement that is part of no outage; nil without a request.
    package let resolution: Int64?

    /// The longest outage that overlaps a period; empty if there is none, and nil without load.
    package func longestOutage(during time: Range<Int64>) -> Outage? {
        self.outages.overlapping(time).longest ?? self.noOutage(during: time)
    }

    /// An empty outage, or nil if the period lies outside the load.
    func noOutage(during time: Range<Int64>) -> Outage? {
        let isLoaded =
            !self.moments.isEmpty && time.lowerBound < self.load.upperBound
            && time.upperBound >= self.load.lowerBound
        return isLoaded ? .empty(at: time.lowerBound) : nil
    }
}

extension History {
    /// Whether an operation shows that its class is served.
    ///
    /// A failed compare or an empty delete does not: a store may answer them and refuse every write.
    package func acknowledges(_ operation: Operation, as wanted: OperationClass) -> Bool {
        guard operation.outcome == .ok else { return false }
        return self.operationClass(operation) == wanted
            && (wanted != .write || self.wrote(operation) && !self.isDeletionInFullStore(operation))
    }

    /// A store that has reached its quota still deletes.
    private func isDeletionInFullStore(_ operation: Operation) -> Bool {
        operation.kind == .transaction
            && !self.steps[operation.succeeded ? operation.success : operation.failure].contains {
                if case .put = $0 { true } else { false }
            }
            && self.errorKinds.contains(.noSpace)
    }
}
