package import Histories

/// The workload has sent its last request; the canary may go on.
package struct LoadEndEvent: RunEvent {
    package static let eventName = "loadEnd"

    package init() {}

    package init(_ event: LabEvent) {}

    package var fields: [LabEvent.Field] { [] }
}
