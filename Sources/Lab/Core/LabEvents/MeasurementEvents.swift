package import Histories

/// A member's use of resources; a figure that the member does not report is nil.
package struct SampleEvent: RunEvent, Hashable {
    package static let eventName = "sample"

    package var member: String
    /// Resident memory, in bytes.
    package var memory: Int64?
    /// CPU use since the previous sample, in thousandths of a core.
    package var cpu: Int64?
    /// The size of the backend file, in bytes.
    package var database: Int64?
    /// The mean time of a WAL sync since the previous sample, in nanoseconds.
    package var sync: Int64?
    /// The active alarms, such as `NOSPACE`.
    package var alarms: [String] = []

    package init(member: String) { self.member = member }

    package init?(_ event: LabEvent) {
        guard let member = event["member"] else { return nil }
        self.member = member
        self.memory = event.number("memory")
        self.cpu = event.number("cpu")
        self.database = event.number("database")
        self.sync = event.number("sync")
        self.alarms = event.list("alarms")
    }

    package var fields: [LabEvent.Field] {
        .present([
            "member": self.member, "memory": self.memory, "cpu": self.cpu,
            "database": self.database, "sync": self.sync,
            "alarms": self.alarms.isEmpty ? nil : self.alarms.joined(separator: ","),
        ])
    }
}

/// The round-trip time between members in two zones before the load, in nanoseconds.
package struct RoundTripEvent: RunEvent, Hashable {
    package static let eventName = "roundTrip"

    package var zones: [String]
    package var configured: Int64
    package var measured: Int64

    package init(zones: [String], configured: Int64, measured: Int64) {
        self.zones = zones
        self.configured = configured
        self.measured = measured
    }

    package init?(_ event: LabEvent) {
        guard let configured: Int64 = event.number("configured"),
            let measured: Int64 = event.number("measured")
        else { return nil }
        self.init(zones: event.list("zones"), configured: configured, measured: measured)
    }

    package var fields: [LabEvent.Field] {
        .present([
            "zones": self.zones.joined(separator: ","), "configured": self.configured,
            "measured": self.measured,
        ])
    }
}

/// A change in the state of a Kubernetes component.
package struct ComponentEvent: RunEvent, Hashable {
    package enum Change: String, Sendable {
        /// The controller-manager has acquired its lease.
        case acquiredLease
        /// The controller-manager has exited because it could not renew its lease.
        case lostLease
        /// It has exited for another reason, without a signal from the lab.
        case exited
        /// The lab has ended it.
        case stopped
        case restarted, paused, resumed
    }

    package static let eventName = "component"

    package var component: String
    package var change: Change

    package init(_ change: Change, of component: String) {
        self.component = component
        self.change = change
    }

    package init?(_ event: LabEvent) {
        guard let component = event["component"], let change = event["change"].flatMap(Change.init)
        else { return nil }
        self.init(change, of: component)
    }

    package var fields: [LabEvent.Field] {
        .present(["component": self.component, "change": self.change.rawValue])
    }
}
