import Faults
import Histories

/// The events of the user's program in a run.
package struct ProgramCourse: Sendable {
    package let events: [ProgramEvent]
    /// In the order of their first events.
    package let instances: [String]
    package let exclusivity: ExclusivityCheck
    /// The longest time without an action of a program's instances, from the start of the load to its end.
    ///
    /// Nil if there is no action. `isLast` is true if no action followed.
    package private(set) var longestGap: (length: Int64, isLast: Bool)?

    init(of history: History, faults: [FaultRecord], _ timeline: RunTimeline, lastRequest: Int64) {
        let events = history.events.compactMap { ProgramEvent($0) }
        var seen: Set<String> = []
        self.events = events
        self.instances = events.map(\.instance).filter { seen.insert($0).inserted }
        self.exclusivity = ExclusivityCheck(events, faults: faults, clock: history.clock)
        let end = timeline.start(of: .recovery) ?? lastRequest
        // An instance has the name of its program and a number.
        let programs = Dictionary(grouping: events.filter { $0.kind == .act }) {
            String($0.instance.reversed().drop(while: \.isNumber))
        }
        for (_, actions) in programs.sorted(by: { $0.key < $1.key }) {
            let times = actions.map(\.time).sorted()
            let closed = zip(times, [timeline.start(of: .load) ?? times[0]] + times).map(-).reduce(
                0,
                max
            )
            let open = end - times[times.count - 1]
            if max(closed, open) > self.longestGap?.length ?? .min {
                self.longestGap = (max(closed, open), open > closed)
            }
        }
    }

}
