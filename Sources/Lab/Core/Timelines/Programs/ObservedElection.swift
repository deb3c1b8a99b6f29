import Faults
import Histories
package import LabEvents

/// The holders of the election that the lab has watched in the store.
///
/// A key that names a dead, frozen or isolated instance gives no tenure.
package struct ObservedElection: Sendable, HolderEvidence {
    /// The time between two events.
    package struct State: Sendable, Period {
        package let event: HolderEvent
        package let time: Range<Int64>
    }

    /// The time by which a key can outlast its lease, in nanoseconds.
    ///
    /// etcd looks for expired leases twice a second, and a new leader adds an election timeout to each.
    package static let leaseMargin: Int64 = 3_000_000_000

    /// The time that an instance may need to learn that it leads, in nanoseconds.
    private static let noticeTime: Int64 = 1_000_000_000

    package let key: String
    package let states: [State]
    package private(set) var tenures: [Tenure] = []
    /// The longest lease of a leading key, in nanoseconds; 0 if none had one.
    package let lease: Int64
    private let instances: InstanceTimes
    /// The times from a heal until the old key ended within its lease, as it would if it had been given up.
    private var remnants: [Range<Int64>] = []

    init(_ key: String, events: [HolderEvent], instances: InstanceTimes, until end: Int64) {
        self.key = key
        self.instances = instances
        self.lease = events.compactMap(\.lease).max() ?? 0
        // A lost watch counts from the last time at which the lab was sure.
        var starts: [Int64] = []
        for event in events {
            starts.append(
                max(starts.last ?? .min, event.state == .unknown ? event.since : event.time)
            )
        }
        self.states = events.indices.map { index in
            let next = index + 1 < starts.count ? starts[index + 1] : end
            return State(event: events[index], time: starts[index]..<max(starts[index], next))
        }
        for (index, state) in self.states.enumerated() {
            guard let instance = state.event.instance,
                let process = instances.process(of: instance, at: state.event.writtenAt)
            else { continue }
            for time in instances.working(instance, during: state.time.clamped(to: process)) {
                let next = self.states[(index + 1)...].first?.event
                if time.lowerBound > state.time.lowerBound,
                    time.upperBound == state.time.upperBound,
                    let next, next.state != .unknown, next.instance != instance,
                    time.count < (state.event.lease ?? 0) + Self.leaseMargin
                {
                    self.remnants.append(time)
                    continue
                }
                let earliest =
                    time.lowerBound == state.time.lowerBound ? state.event.since : time.lowerBound
                let start = earliest...(time.lowerBound + Self.noticeTime)
                self.tenures.append(Tenure(instance: instance, time: time, start: start))
            }
        }
    }

    package var hasKey: Bool { self.states.contains { $0.event.state == .held } }

    /// The state at a time, or else the last one that the lab knew.
    package func state(at time: Int64) -> State? {
        self.states[..<self.states.countInFront { $0.time.lowerBound <= time }]
            .last { $0.event.state != .unknown }
    }

    /// Whether a working holder has shown that it outlived everything before this time.
    ///
    /// An older key proves that only by outlasting its lease, since its instance may have given it up.
    func hasHolder(after time: Int64) -> Bool {
        let later = self.states.overlapping(time..<Int64.max)
        return later.contains { state in
            let tenures = self.tenures.overlapping(state.time)
            guard state.event.writtenAt < time else { return !tenures.isEmpty }
            let needed = (state.event.lease ?? 0) + Self.leaseMargin
            return tenures.contains { $0.time.upperBound - max(time, $0.time.lowerBound) > needed }
        }
    }

    func holder(hitBy fault: FaultRecord) -> (instance: String, since: ClosedRange<Int64>)? {
        let hit = fault.hit
        let end = max(fault.requestedStart + 1, fault.requestedEnd ?? .max)
        for state in self.states.overlapping(fault.requestedStart..<end) {
            guard let instance = state.event.instance, hit.contains(instance) else { continue }
            return (instance, state.event.since...state.event.time)
        }
        return nil
    }

    func unknown(during time: Range<Int64>) -> [UnknownTime] {
        let remnants = self.remnants.parts(of: time).unknown(because: .remnant)
        return remnants
            + self.states.overlapping(time).compactMap { state in
                switch (state.event.state, state.event.instance) {
                case (.vacant, _): nil
                case (.unknown, _): UnknownTime(state.time, .lostWatch)
                case (.held, nil): UnknownTime(state.time, .unknownHolder)
                case (.held, let instance?): self.timeOfAdoption(of: state, by: instance)
                }
            }
    }

    /// The time in which a new process of an instance may have led with the key of an earlier one.
    private func timeOfAdoption(of state: State, by instance: String) -> UnknownTime? {
        let written = state.event.writtenAt
        guard let writer = self.instances.process(of: instance, at: written),
            let restart = self.instances.start(of: instance, after: written)
        else { return nil }
        let expiry = state.event.lease.map { writer.upperBound + $0 + Self.leaseMargin } ?? restart
        guard max(restart, expiry) < state.time.upperBound else { return nil }
        return UnknownTime(restart..<state.time.upperBound, .restartedHolder)
    }
}

extension UnknownReason {
    static let lostWatch = Self("the lab could not watch the election", mayHaveServed: true)
    static let unknownHolder = Self("the lab could not tell who held the key", mayHaveServed: true)
    static let remnant = Self("the holder may have given up its key", mayHaveServed: true)
    static let restartedHolder = Self("the key named a restarted instance", mayHaveServed: true)
}
