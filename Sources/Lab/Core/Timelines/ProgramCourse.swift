import Histories
package import LabEvents

/// The events of the user's program in a run.
package struct ProgramCourse: Sendable {
    package let events: [ProgramEvent]
    /// In the order of their first events.
    package let instances: [String]
    /// The longest time without an action of a program's instances, from the start of the load to its end.
    ///
    /// Nil if there is no action. `isLast` is true if no action followed.
    package private(set) var longestGap: (length: Int64, isLast: Bool)?

    /// Whether any instance has reported a value or a registration.
    package var declaresKeys: Bool {
        self.events.contains { $0.kind == .value || $0.kind == .registered }
    }

    /// A sentence that names the instances which the lab stopped at the end; nil if all exited by themselves.
    package var interruption: String? {
        let names = self.instances.filter { name in
            self.events.last { $0.instance == name && $0.endsProcess }.map {
                [.stopped, .killed].contains($0.kind)
            } == true
        }
        guard !names.isEmpty else { return nil }
        let list =
            names.count > 3
            ? "\(names[0]) and \(names.count - 1) other instances" : names.joined(separator: ", ")
        return "The lab stopped \(list), which had not finished."
    }

    init(of history: History, _ timeline: RunTimeline, lastRequest: Int64) {
        let events = history.events.compactMap { ProgramEvent($0) }
        var seen: Set<String> = []
        self.events = events
        self.instances = events.map(\.instance).filter { seen.insert($0).inserted }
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
