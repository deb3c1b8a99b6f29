package import Histories

/// A signal interrupted a call of a system's member while the call waited for the lab to receive it.
///
/// The call then fails with EINTR unless the signal's handler has `SA_RESTART`, even if it is one that the kernel
/// never interrupts. The event's time is that of the next intercepted call of a program that is not in Go.
package struct InterruptedCallEvent: RunEvent {
    package static let eventName = "interruptedCall"

    package let member: String

    package init(member: String) { self.member = member }

    package init?(_ event: LabEvent) {
        guard let member = event["member"] else { return nil }
        self.init(member: member)
    }

    package var fields: [LabEvent.Field] { [.init("member", self.member)] }
}
