package import Faults
package import Histories

/// The lab began to read a member's files.
package struct FileReadEvent: RunEvent {
    package static let eventName = "fileRead"

    package var member: String
    package var read: FileRead

    package init(_ read: FileRead, of member: String) {
        self.member = member
        self.read = read
    }

    package init?(_ event: LabEvent) {
        guard let member = event["member"] else { return nil }
        let read = FileRead(
            start: event.time,
            length: event.number("length"),
            downtime: event.number("downtime")
        )
        let spans = [read.length, read.downtime].compactMap(\.self)
        guard spans.allSatisfy({ $0 >= 0 && History.times.contains($0) }) else { return nil }
        self.init(read, of: member)
    }

    package var fields: [LabEvent.Field] {
        .present([
            "member": self.member, "length": self.read.length, "downtime": self.read.downtime,
        ])
    }
}
