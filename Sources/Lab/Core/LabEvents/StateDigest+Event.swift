package import Faults
package import Histories

extension StateDigest: RunEvent {
    package static let eventName = "digest"

    package init?(_ event: LabEvent) {
        guard let member = event["member"], let position: Int64 = event.number("position"),
            let digest = event["digest"]
        else { return nil }
        self.init(
            member: member,
            service: event["service"] ?? "",
            position: position,
            digest: digest
        )
    }

    package var fields: [LabEvent.Field] {
        .present([
            "member": self.member, "service": self.service, "position": self.position,
            "digest": self.digest,
        ])
    }
}
