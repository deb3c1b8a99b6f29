import Documents
import Faults
import Histories
import LabEvents
import Timelines
import Verdicts

extension RunReport {
    static let takeoverMeaning =
        "The time from a fault on the holder until another instance was elected and, if the program prints actions, acted."

    var takeovers: Section? {
        Section(
            "takeovers",
            "Faults on the program",
            lead: Self.takeoverMeaning,
            .table(
                Table(
                    ["Fault on the program", "Takeover"],
                    texts: self.faults.compactMap { fault in
                        self.takeoverText(of: fault).map { [fault.withProblem(fault.title), $0] }
                    }
                )
            )
        )
    }

    /// The reaction of the user's program to a fault; nil for a fault on the cluster.
    func takeoverText(of fault: FaultRecord) -> String? {
        let program = self.evaluation.analysis.program
        guard fault.touches(program.instances) else { return nil }
        guard let timed = program.longestTakeover(after: fault) else {
            return program.holders.isObserved ? "no holder was lost" : "no holder is known"
        }
        guard let successor = timed.takeover.successor else { return "no instance took over" }
        let time = self.takeoverResolution.duration(of: timed.bounds)
        let verb = successor == timed.takeover.holder ? "led again" : "took over"
        return "\(successor) \(verb) after \(time)"
    }

    var takeoverResolution: TimeResolution {
        let limits = self.expectations.filter { $0.name == .takeoverWithin }.compactMap {
            result -> Int64? in
            if case .time(let limit) = result.expected { limit } else { nil }
        }
        return ProgramTimeline.resolution.limited(by: limits)
    }
}
