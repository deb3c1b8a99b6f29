package import Histories

/// The event `finalCatchUp`: the members of a system that passed `maintenance.caughtUp` after the last heal.
package struct FinalCatchUpEvent: RunEvent, Hashable {
    package static let eventName = "finalCatchUp"

    package var members: [String]

    package init(members: [String]) { self.members = members }

    package init(_ event: LabEvent) { self.members = event.list("members") }

    package var fields: [LabEvent.Field] { [.init("members", self.members.joined(separator: ","))] }
}
