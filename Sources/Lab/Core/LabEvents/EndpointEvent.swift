package import Histories

/// The endpoint of a control plane has taken an apiserver out, or back.
package struct EndpointEvent: RunEvent, Hashable {
    package enum State: String, Sendable { case down, up }

    package static let eventName = "endpoint"

    package var apiserver: String
    package var state: State
    /// The result of the last check, in HAProxy's words.
    package var reason: String?
    /// The connections that were open to an apiserver when it was taken out.
    package var connections: Int64?

    package init(_ state: State, of apiserver: String) {
        self.apiserver = apiserver
        self.state = state
    }

    package init?(_ event: LabEvent) {
        guard let apiserver = event["apiserver"], let state = event["state"].flatMap(State.init)
        else { return nil }
        self.init(state, of: apiserver)
        self.reason = event["reason"]
        self.connections = event.number("connections")
    }

    /// Reads a line of HAProxy's log; nil unless it reports a change of state.
    package init?(logLine line: String) {
        guard let match = line.firstMatch(of: /Server \w+\/(\w+) is (UP|DOWN), reason: ([^,]+)/)
        else { return nil }
        self.init(match.2 == "UP" ? .up : .down, of: String(match.1))
        self.reason = String(match.3)
        self.connections = line.firstMatch(of: /(\d+) sessions active/).flatMap { Int64($0.1) }
    }

    package var fields: [LabEvent.Field] {
        .present([
            "apiserver": self.apiserver, "state": self.state.rawValue, "reason": self.reason,
            "connections": self.connections,
        ])
    }
}
