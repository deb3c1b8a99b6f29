import Faults
import Histories

/// The events of the user's program in a run, and the results of its expectations.
package struct ProgramCourse: Sendable {
    package let events: [ProgramEvent]
    /// In the order of their first events.
    package let instances: [String]
    package let exclusivity: ExclusivityCheck
    private let lastFaultStart: Int64?

    init(of history: History, faults: [FaultRecord]) {
        let events = history.events.compactMap { ProgramEvent($0) }
        var seen: Set<String> = []
        self.events = events
        self.instances = events.map(\.instance).filter { seen.insert($0).inserted }
        self.exclusivity = ExclusivityCheck(events, faults: faults)
        self.lastFaultStart = faults.map(\.start).max()
    }

    func result(exitStatus expected: Int) -> ExpectationResult {
        var result = ExpectationResult(
            name: "exitStatus",
            expected: "\(expected)",
            observed: "\(expected)",
            status: .holds
        )
        let ends = self.events.filter(\.endsProcess)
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

extension ProgramCourse {
    /// The longest time between two consecutive actions of any instances; nil without two.
    package var longestGap: Int64? {
        let times = self.events.filter { $0.kind == .act }.map(\.time).sorted()
        return zip(times.dropFirst(), times).map(-).max()
    }
}
