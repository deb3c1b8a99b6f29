package import Histories

/// A change in the election of the user's program, as the lab has seen it in the store.
package struct HolderEvent: RunEvent, Hashable {
    package enum State: String, Sendable {
        case held, vacant
        /// The lab has lost its watch, or has ended it.
        case unknown
    }

    package static let eventName = "holder"
    /// A longer lease is recorded as this many nanoseconds, so that no sum of times overflows.
    package static let leaseMax: Int64 = 86_400_000_000_000

    package let state: State
    /// The change happened between these two times, in nanoseconds since the start of the run.
    package var since: Int64
    package var time: Int64
    /// The instance that wrote the leading key; nil if the lab cannot tell.
    package var instance: String?
    /// When the lab saw that write, which in a queue is before the key leads.
    package var writtenAt: Int64
    /// The TTL of the key's lease in nanoseconds; nil without a lease, and 0 if it is unknown.
    package var lease: Int64?

    package init(_ state: State, since: Int64, at time: Int64) {
        self.state = state
        self.since = min(since, time)
        self.time = time
        self.writtenAt = time
    }

    package init?(_ event: LabEvent) {
        guard let state = event["state"].flatMap(State.init) else { return nil }
        self.init(state, since: max(0, event.number("since") ?? event.time), at: event.time)
        self.instance = event["instance"]?.escapingControls
        self.writtenAt = min(event.number("written") ?? event.time, event.time)
        self.lease = event.number("lease").map { min(max(0, $0), Self.leaseMax) }
    }

    package var fields: [LabEvent.Field] {
        .present([
            "state": self.state.rawValue, "since": self.since, "instance": self.instance,
            "written": self.state == .held ? self.writtenAt : nil, "lease": self.lease,
        ])
    }
}

extension History {
    /// The key or prefix of the election that the lab has watched; nil if it watched none.
    package var election: String? { self[.election]?.escapingControls }
}
