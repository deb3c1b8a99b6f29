package import Histories
package import Workloads

/// The event `apiRead`: the facts of a read of the Kubernetes API that its operation cannot hold.
package struct APIReadEvent: RunEvent, Hashable {
    package static let eventName = "apiRead"

    package var operation: OperationID
    package var match: APIRead.Match
    /// The requested `resourceVersion`; 0 for none.
    package var requested: Int64
    /// The `resourceVersion` of each page of a list; empty for a get.
    package var pages: [Int64]

    package init(operation: OperationID, match: APIRead.Match, requested: Int64, pages: [Int64]) {
        self.operation = operation
        self.match = match
        self.requested = requested
        self.pages = pages
    }

    package init?(_ event: LabEvent) {
        let pages = event.list("pages").compactMap { Int64($0) }
        guard let operation: OperationID = event.number("operation"),
            let match = event["match"].flatMap(APIRead.Match.init),
            let requested: Int64 = event.number("requested"),
            pages.count == event.list("pages").count
        else { return nil }
        self.init(operation: operation, match: match, requested: requested, pages: pages)
    }

    package var fields: [LabEvent.Field] {
        .present([
            "operation": self.operation, "match": self.match.rawValue, "requested": self.requested,
            "pages": self.pages.map(String.init).joined(separator: ","),
        ])
    }

    package var isPaged: Bool { [.mostRecent, .continuation].contains(self.match) }
}
