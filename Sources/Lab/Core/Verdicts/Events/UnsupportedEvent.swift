package import Histories

/// A fault of the schedule that `--skip-unsupported` left out.
package struct UnsupportedEvent: RunEvent, Hashable {
    package static let eventName = "unsupported"

    package var step: String
    package var reason: String

    package init(step: String, reason: String) {
        self.step = step
        self.reason = reason
    }

    package init?(_ event: LabEvent) {
        guard event.name == Self.eventName, let step = event["step"] else { return nil }
        self.init(step: step, reason: event["reason"] ?? "")
    }

    package var fields: [LabEvent.Field] {
        [.init("step", self.step), .init("reason", self.reason)]
    }
}
