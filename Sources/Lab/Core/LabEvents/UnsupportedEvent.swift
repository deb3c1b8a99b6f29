package import Histories

/// A step that was left out, by `--skip-unsupported` or because it could not run.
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

    /// One sentence for each reason.
    package static func remarks(on history: History) -> [String] {
        Dictionary(grouping: history.events(of: Self.self).map(\.event), by: \.reason).sorted {
            $0.key < $1.key
        }.map { reason, events in
            let more = events.count > 3 ? ["and \(events.count - 3) more"] : []
            return
                "Not tested, because \(reason): \((events.prefix(3).map { "\"\($0.step)\"" } + more).joined(separator: ", "))."
        }
    }
}
