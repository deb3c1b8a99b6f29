package import Histories

/// The first line in a member's log that has a text which the run forbids or requires.
///
/// A required text that was logged before the load has a second event for its first line after that.
package struct LogMatchEvent: RunEvent, Hashable {
    package static let eventName = "logMatch"

    package var member: String
    package var text: LogText
    /// Nil in a run on the user's data.
    package var line: String?

    package init(of text: LogText, in line: String?, member: String) {
        self.member = member
        self.text = text
        self.line = line
    }

    package init?(_ event: LabEvent) {
        guard let member = event["member"], let text = event["text"] else { return nil }
        let isPattern = event["pattern"] == "yes"
        self.init(of: LogText(text, isPattern: isPattern), in: event["line"], member: member)
    }

    package var fields: [LabEvent.Field] {
        .present([
            "member": self.member, "text": self.text.text,
            "pattern": self.text.isPattern, "line": self.line,
        ])
    }
}

/// The lab could not tell whether some lines of a member match a pattern.
package struct LogSkipEvent: RunEvent, Hashable {
    package enum Cause: String, Sendable {
        /// The pattern took too much time or memory.
        case cost
        /// A line was too long to be searched as a whole.
        case longLine
    }

    package static let eventName = "logSkip"

    package var member: String
    package var pattern: LogText
    package var cause: Cause

    package init(of pattern: LogText, member: String, cause: Cause) {
        self.member = member
        self.pattern = pattern
        self.cause = cause
    }

    package init?(_ event: LabEvent) {
        guard let member = event["member"], let text = event["text"] else { return nil }
        let cause = event["cause"].flatMap(Cause.init(rawValue:)) ?? .cost
        self.init(of: LogText(text, isPattern: true), member: member, cause: cause)
    }

    package var fields: [LabEvent.Field] {
        .present(["member": self.member, "text": self.pattern.text, "cause": self.cause.rawValue])
    }
}

/// The end of the search of the members' logs for those texts.
package struct LogSearchEvent: RunEvent, Hashable {
    package static let eventName = "logSearch"

    package var lines: Int
    /// The members of whose logs a part may have been missed.
    package var incomplete: [String]

    package init(lines: Int, incomplete: [String]) {
        self.lines = lines
        self.incomplete = incomplete
    }

    package init?(_ event: LabEvent) {
        guard let lines: Int = event.number("lines") else { return nil }
        self.init(lines: lines, incomplete: event.list("incomplete"))
    }

    package var fields: [LabEvent.Field] {
        let names = self.incomplete.isEmpty ? nil : self.incomplete.joined(separator: ",")
        return .present(["lines": self.lines, "incomplete": names])
    }
}
