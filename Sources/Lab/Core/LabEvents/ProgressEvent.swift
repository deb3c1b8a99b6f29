package import Histories

/// The start of the proof of progress, with the members and watches that have to show it.
package struct ProgressEvent: RunEvent {
    /// Names a watch in a history.
    package struct Watch: Sendable, Hashable {
        let process: Int32
        let number: Int32

        package init(process: Int32, number: Int32) {
            self.process = process
            self.number = number
        }
    }

    package static let eventName = "progress"

    package let members: [String]
    /// Whether one of the members suffices, because the lab does not run them.
    package let needsOnlyOne: Bool
    /// The watches that their clients have not closed.
    package let watches: [Watch]

    package init(members: [String], needsOnlyOne: Bool, watches: [Watch]) {
        self.members = members
        self.needsOnlyOne = needsOnlyOne
        self.watches = watches
    }

    package init(_ event: LabEvent) {
        self.members = event.list("members")
        self.needsOnlyOne = event.flag("any")
        self.watches = event.list("watches").compactMap { text in
            let numbers = text.split(separator: "/").compactMap { Int32($0) }
            return numbers.count == 2 ? Watch(process: numbers[0], number: numbers[1]) : nil
        }
    }

    package var fields: [LabEvent.Field] {
        .present([
            "members": self.members.joined(separator: ","), "any": self.needsOnlyOne,
            "watches": self.watches.map { "\($0.process)/\($0.number)" }.joined(separator: ","),
        ])
    }
}
