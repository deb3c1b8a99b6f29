package import Faults
package import Histories
package import LabEvents

/// The events of the user's program in a run.
package struct ProgramTimeline: Sendable {
    package struct TimedTakeover: Sendable {
        package let takeover: Takeover
        package let bounds: Bounds
    }

    package static let resolution = TimeResolution(Tenure.resolution)

    package let events: [ProgramEvent]
    /// In the order of their first events.
    package let instances: [String]
    package let holders: ProgramHolders
    /// The takeovers of `holders`, with their lengths.
    package let takeovers: [TimedTakeover]
    /// The longest time without an action of a program's instances, from the start of the load.
    ///
    /// It counts until the lab stopped the program, or else to the end of the load.
    /// Nil if there is no action. `isLast` is true if no action followed.
    package private(set) var longestGap: (length: Int64, isLast: Bool)?

    /// The name of an instance is that of its program and a number.
    package static func program(of instance: String) -> String {
        String(instance.dropLast(instance.reversed().prefix(while: \.isNumber).count))
    }

    /// Whether any instance has reported a value or a registration, even in an unreadable line.
    package var declaresKeys: Bool {
        let kinds: [ProgramEvent.Kind] = [.value, .registered]
        return self.events.contains { kinds.contains($0.kind) || $0.names(kinds) }
    }

    /// The end of the last process of each instance that has one.
    package var lastEnds: [ProgramEvent] {
        self.instances.compactMap { name in
            self.events.last { $0.instance == name && $0.endsProcess }
        }
    }

    /// The takeover that may have been the longest, of one fault or of all.
    package func longestTakeover(after fault: FaultRecord? = nil) -> TimedTakeover? {
        self.takeovers.filter { fault == nil || $0.takeover.fault.id == fault?.id }
            .max { ($0.bounds.most ?? .max) < ($1.bounds.most ?? .max) }
    }

    init(
        of history: History,
        _ timeline: ClusterTimeline,
        faults: [FaultRecord],
        _ circumstances: Circumstances,
        lastRequest: Int64,
        until duration: Int64
    ) {
        let events = history.events.compactMap { ProgramEvent($0) }
        let instances = events.map(\.instance).distinct
        self.events = events
        self.instances = instances

        self.holders = ProgramHolders(
            events.sorted { $0.time < $1.time },
            election: history.election,
            changes: history.events(of: HolderEvent.self).map(\.event),
            faults: faults,
            until: duration
        )
        let steps = faults.filter { !$0.hit.contains(where: instances.contains) }
            .map { $0.window(until: duration) }.merged
        self.takeovers = self.holders.takeovers.map {
            TimedTakeover(takeover: $0, bounds: $0.bounds(in: circumstances, besides: steps))
        }
        let end = timeline.start(of: .recovery) ?? lastRequest
        let programs = Dictionary(grouping: events.filter { $0.kind == .act }) {
            Self.program(of: $0.instance)
        }
        for (program, actions) in programs.sorted(by: { $0.key < $1.key }) {
            let times = actions.map(\.time).sorted()
            let closed = zip(times, [timeline.start(of: .load) ?? times[0]] + times).map(-).reduce(
                0,
                max
            )
            let stop = events.first {
                $0.kind == .stopped && $0.time >= end && Self.program(of: $0.instance) == program
            }
            let open = (stop?.time ?? end) - times[times.count - 1]
            if max(closed, open) > self.longestGap?.length ?? .min {
                self.longestGap = (max(closed, open), open > closed)
            }
        }
    }
}
