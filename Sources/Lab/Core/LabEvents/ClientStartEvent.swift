package import Histories

/// The event `clientStart`: a request that waited for a new process of a system's client is sent now.
///
/// The time since its invocation is the lab's own, and says nothing about the system.
package struct ClientStartEvent: RunEvent, Hashable {
    package static let eventName = "clientStart"

    package var operation: OperationID

    package init(operation: OperationID) {
        self.operation = operation
    }

    package init?(_ event: LabEvent) {
        guard let operation: OperationID = event.number("operation") else { return nil }
        self.operation = operation
    }

    package var fields: [LabEvent.Field] { .present(["operation": self.operation]) }
}
