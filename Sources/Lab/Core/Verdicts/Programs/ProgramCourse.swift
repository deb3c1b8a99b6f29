import Faults
import Histories

/// The events of the user's program in a run, and the results of its expectations.
package struct ProgramCourse: Sendable {
    package let events: [ProgramEvent]
    /// In the order of their first events.
    package let instances: [String]
    package let exclusivity: ExclusivityCheck
    /// The longest time without an action of any instance, from the start of the load to its end.
    ///
    /// Nil if there is no action. `isLast` is true if no action followed.
    package private(set) var longestGap: (length: Int64, isLast: Bool)?
    private let lastFaultStart: Int64?

    init(of history: History, faults: [FaultRecord], _ timeline: RunTimeline, lastRequest: Int64) {
        let events = history.events.compactMap { ProgramEvent($0) }
        var seen: Set<String> = []
        self.events = events
        self.instances = events.map(\.instance).filter { seen.insert($0).inserted }
        self.exclusivity = ExclusivityCheck(events, faults: faults)
        self.lastFaultStart = faults.map(\.start).max()
        let times = events.filter { $0.kind == .act }.map(\.time).sorted()
        guard let first = times.first, let last = times.last else { return }
        let end = timeline.phases.first { $0.name == "recovery" }?.time ?? lastRequest
        let closed = zip(times, [timeline.loadStart ?? first] + times).map(-).reduce(0, max)
        self.longestGap = (max(closed, end - last), end - last > closed)
    }

    func result(exitStatus expected: Int) -> ExpectationResult {
        var result = ExpectationResult(
            name: "exitStatus",
            expected: "\(expected)",
            observed: "\(expected)",
            status: .holds
        )
        let ends = self.events.filter(\.endsProcess)
        result.evidence =
            "\(Figures.quantity(self.instances.count, "instance")), \(Figures.quantity(ends.count, "exit"))"
        if let failure = self.events.first(where: { $0.violates(exitStatus: expected) }) {
            result.status = .violated
            result.observed = failure.number.map { "\($0)" } ?? "no exit"
            result.sentence =
                failure.kind == .overdue
                ? "\(failure.instance) did not exit within \(failure.text) after the cluster's recovery."
                : "\(failure.instance) ended with \(failure.text) at \(Figures.moment(failure.time))"
                    + (failure.kind == .stopped ? ", after the lab's SIGTERM." : ".")
            result.detail = "Its output is in logs/\(failure.instance).log of the run's directory."
        } else if ends.isEmpty || ends.count < self.events.count(where: { $0.kind == .started }) {
            result.status = .inconclusive
            result.observed = "unknown"
            result.sentence = "The history does not record the end of the program."
        } else if ends.last?.kind != .exited {
            result.observed = "no failure until the lab stopped it"
        } else if let end = ends.last, end.time < self.lastFaultStart ?? .min {
            result.sentence =
                "The program exited at \(Figures.moment(end.time)), before the last fault."
        }
        return result
    }
}
