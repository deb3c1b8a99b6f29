package import Histories

/// The part of a run that begins at the time of the event.
package enum RunPhase: String, RunEvent {
    case setup, load, recovery, final
    /// The board's workload is switched off.
    case idle

    package static let eventName = "phase"

    package init?(_ event: LabEvent) { self.init(rawValue: event["name"] ?? "") }

    package var fields: [LabEvent.Field] { [.init("name", self.rawValue)] }
}

/// A comment for people.
package struct NoteEvent: RunEvent {
    package static let eventName = "note"

    package var text: String
    /// The step of the schedule that the run skipped, if that is the subject.
    package var skipped: String?
    /// Nil in older histories.
    package var skipReason: SkipReason?
    /// The number of the fault that missed its condition, if that is the subject.
    package var lateFault: Int?

    package init(text: String, skipped: String? = nil, lateFault: Int? = nil) {
        self.text = text
        self.skipped = skipped
        self.lateFault = lateFault
    }

    package init(_ event: LabEvent) {
        self.init(
            text: event["text"] ?? "",
            skipped: event["skipped"],
            lateFault: event["lateFault"].flatMap { Int($0) }
        )
        self.skipReason = event["reason"].flatMap(SkipReason.init)
    }

    package var fields: [LabEvent.Field] {
        .present([
            "text": self.text, "skipped": self.skipped, "reason": self.skipReason?.rawValue,
            "lateFault": self.lateFault,
        ])
    }
}

/// A reason for an Inconclusive verdict that no operation shows.
extension Undecided: RunEvent {
    package static let eventName = "doubt"

    package init(_ event: LabEvent) {
        self.init(event["reason"].flatMap(Reason.init) ?? .unspecified, event["text"] ?? "")
    }

    package var fields: [LabEvent.Field] {
        .present(["reason": self.reason.rawValue, "text": self.sentence])
    }
}

/// A violation that no operation shows.
extension Violation: RunEvent {
    package static let eventName = "finding"

    package init(_ event: LabEvent) {
        self.init(
            name: event["kind"] ?? "",
            sentence: event["text"] ?? "",
            detail: event["detail"] ?? ""
        )
    }

    package var fields: [LabEvent.Field] {
        .present(["kind": self.name, "text": self.sentence, "detail": self.detail])
    }
}
