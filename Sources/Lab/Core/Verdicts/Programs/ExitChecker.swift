import Faults

/// Whether each instance of the user's program exited with the expected status.
struct ExitChecker: Checker {
    let name = "exitStatus"
    let status: Int

    var expected: String { "\(self.status)" }

    func check(_ course: RunCourse) -> CheckResult {
        let events = course.program.events
        let ends = events.filter(\.endsProcess)
        let evidence = [
            Evidence(course.program.instances.count, "instance"), Evidence(ends.count, "exit"),
        ]
        if let failure = events.first(where: { $0.violates(exitStatus: self.status) }) {
            return .violated(
                failure.kind == .overdue
                    ? "\(failure.instance) did not exit within \(failure.text) after the cluster's recovery."
                    : "\(failure.instance) ended with \(failure.text) at \(Figures.moment(failure.time))"
                        + (failure.kind == .stopped ? ", after the lab's SIGTERM." : "."),
                witness: "Its output is in logs/\(failure.instance).log of the run's directory.",
                observed: failure.number.map { "\($0)" } ?? "no exit",
                evidence: evidence
            )
        }
        guard let last = ends.last, ends.count >= events.count(where: { $0.kind == .started })
        else {
            return .undecided(
                "The history does not record the end of the program.",
                observed: "unknown",
                evidence: evidence
            )
        }
        let restarts = ends.count { $0.kind == .restarting }
        guard restarts == 0 else {
            return .met(
                evidence,
                observed: Figures.quantity(restarts, "restart"),
                note: "Exits that a restart policy covers are no violation."
            )
        }
        guard last.kind == .exited else {
            return .met(evidence, observed: "no failure until the lab stopped it")
        }
        let isEarly = course.faults.contains { last.time < $0.start }
        return .met(
            evidence,
            observed: self.expected,
            note: isEarly
                ? "The program exited at \(Figures.moment(last.time)), before the last fault." : ""
        )
    }
}
