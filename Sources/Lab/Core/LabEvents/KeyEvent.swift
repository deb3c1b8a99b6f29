package import Histories

/// A change in the state of a program's key, as the lab's linearizable reads have found it.
package struct KeyEvent: RunEvent, Hashable {
    package enum State: String, Sendable {
        case present, absent
        /// The read has failed, or the lab no longer reads the key.
        case unknown
    }

    package static let eventName = "key"

    package let key: String
    package let state: State
    /// Its value if the lab has written that; no other is recorded.
    package let value: String?

    package init(_ key: String, _ state: State, value: String? = nil) {
        self.key = key
        self.state = state
        self.value = value
    }

    package init?(_ event: LabEvent) {
        guard let key = event["key"], let state = event["state"].flatMap(State.init) else {
            return nil
        }
        // Both are compared with the escaped text of a `ProgramEvent`.
        self.init(key.escapingControls, state, value: event["value"]?.escapingControls)
    }

    package var fields: [LabEvent.Field] {
        .present(["key": self.key, "state": self.state.rawValue, "value": self.value])
    }
}
