package import Histories

/// The event `caughtUp`: a member that was down, unreachable or behind has applied the leader's
/// commit index.
package struct CatchUpEvent: RunEvent, Hashable {
    package static let eventName = "caughtUp"

    package var member: String

    package init(member: String) {
        self.member = member
    }

    /// Reads an event; nil if it is of another kind or names no member.
    package init?(_ event: LabEvent) {
        guard event.name == Self.eventName, let member = event["member"] else { return nil }
        self.member = member
    }

    package var fields: [LabEvent.Field] { [.init("member", self.member)] }
}
