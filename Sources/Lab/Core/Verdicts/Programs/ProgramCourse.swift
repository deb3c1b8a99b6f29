import Faults
import Histories

/// The events of the user's program in a run.
package struct ProgramCourse: Sendable {
    package let events: [ProgramEvent]
    /// In the order of their first events.
    package let instances: [String]
    package let exclusivity: ExclusivityCheck
    /// The longest time without an action of any instance, from the start of the load to its end.
    ///
    /// Nil if there is no action. `isLast` is true if no action followed.
    package private(set) var longestGap: (length: Int64, isLast: Bool)?

    init(of history: History, faults: [FaultRecord], _ timeline: RunTimeline, lastRequest: Int64) {
        let events = history.events.compactMap { ProgramEvent($0) }
        var seen: Set<String> = []
        self.events = events
        self.instances = events.map(\.instance).filter { seen.insert($0).inserted }
        self.exclusivity = ExclusivityCheck(events, faults: faults)
        let times = events.filter { $0.kind == .act }.map(\.time).sorted()
        guard let first = times.first, let last = times.last else { return }
        let end = timeline.phases.first { $0.name == "recovery" }?.time ?? lastRequest
        let closed = zip(times, [timeline.loadStart ?? first] + times).map(-).reduce(0, max)
        self.longestGap = (max(closed, end - last), end - last > closed)
    }

}
