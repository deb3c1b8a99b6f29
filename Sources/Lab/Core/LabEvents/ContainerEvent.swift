package import Histories

/// A measurement of a member against its container's limits, or a kill that enforced one.
package struct ContainerEvent: RunEvent, Hashable, Codable {
    package enum Kind: String, Codable, Sendable {
        /// A new process passed its first probe; the value is the time since its start, in nanoseconds.
        case answered
        /// The value is the most anonymous memory that the member has used, in bytes.
        case peak
        /// A probe ended a process that had never passed it; the value is the time since its start.
        case startKill
        /// The same for a process that was serving requests, and so had finished its start.
        case probeKill
        /// The liveness probe ended a process that had started; the value is the time since its start.
        case livenessKill
        /// The value is the memory that exceeded the limit.
        case memoryKill
    }

    package static let eventName = "container"

    package var kind: Kind
    package var member: String
    package var value: Int64

    package init(_ kind: Kind, of member: String, value: Int64) {
        self.kind = kind
        self.member = member
        self.value = value
    }

    package init?(_ event: LabEvent) {
        guard let kind = event["kind"].flatMap(Kind.init), let member = event["member"],
            let value: Int64 = event.number("value"), (0..<1 << 56).contains(value)
        else { return nil }
        self.init(kind, of: member, value: value)
    }

    package var fields: [LabEvent.Field] {
        .present(["member": self.member, "kind": self.kind.rawValue, "value": self.value])
    }

    /// The cause of a kill, to follow "was killed"; nil for a measurement.
    package var cause: String? {
        switch self.kind {
        case .answered, .peak: nil
        case .startKill: "by a probe while it was starting"
        case .probeKill: "by a probe that kept failing after its start"
        case .livenessKill: "by its liveness probe"
        case .memoryKill: "for exceeding its memory limit"
        }
    }
}
