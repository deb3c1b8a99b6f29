package import Histories
import LabEvents

extension History {
    /// The requests that waited for the start of a client process, and the times of their waits.
    var clientStarts: [(operation: OperationID, time: Range<Int64>)] {
        self.events(of: ClientStartEvent.self).compactMap { time, event in
            guard self.operations.indices.contains(event.operation) else { return nil }
            let operation = self.operations[event.operation]
            guard operation.call <= time, time <= operation.ret else { return nil }
            return (event.operation, operation.call..<time)
        }
    }

    /// The ends of the requests that a client's start held back for so long that they time nothing.
    var delayedResponses: Set<Int64> {
        let slow = self.clientStarts.filter { $0.time.count > LoadRequests.ordinaryPauseMax }
        return Set(slow.map { self.operations[$0.operation].ret })
    }

    /// The operations with the times at which they were sent as their calls, and in that order.
    ///
    /// Their positions are not their IDs.
    package var operationsAsSent: [Operation] {
        let starts = self.clientStarts
        var operations = self.operations
        for start in starts { operations[start.operation].call = start.time.upperBound }
        return starts.isEmpty ? operations : operations.sorted { $0.call < $1.call }
    }
}
