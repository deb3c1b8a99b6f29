import Histories
import Faults
import LabEvents
import Timelines

/// Whether each instance of the user's program exited with the expected status.
struct ExitChecker: Checker {
    let name = CheckName.exitStatus
    let status: Int
    /// The instances that the user has declared to run until they are stopped.
    let services: [String]

    var expected: ExpectationResult.Limit { .exitStatus(self.status) }

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        let events = analysis.program.events
        let ends = events.filter(\.endsProcess)
        let evidence = [
            Evidence(analysis.program.instances.count, "instance"), Evidence(ends.count, "exit"),
        ]
        if let failure = events.first(where: {
            $0.violates(exitStatus: self.status) || self.isUnexplainedRestart($0, analysis.faults)
        }) {
            return .violated(
                failure.kind == .overdue
                    ? "\(failure.instance) did not exit within \(failure.text) after the cluster's recovery."
                    : "\(failure.instance) ended with \(failure.text) at \(analysis.clock.moment(failure.time))"
                        + (failure.kind == .stopped ? ", after the lab's SIGTERM." : "."),
                witness: self.advice(on: failure, in: analysis) + self.log(of: failure),
                observed: failure.number.map { .exitStatus(Int($0)) } ?? .remark("no exit"),
                evidence: evidence
            ).statingFigure()
        }
        guard !ends.isEmpty, ends.count >= events.count(where: { $0.kind == .started })
        else {
            return .undecided(
                "The history does not record the end of the program.",
                observed: .unknown,
                evidence: evidence
            )
        }
        if let doubt = self.unfinishedTest(in: analysis.program) ?? self.earlyEnd(in: analysis) {
            return .undecided(doubt, observed: .unknown, evidence: evidence)
        }
        let restarts = ends.count { $0.kind == .restarting }
        guard restarts == 0 else {
            return .met(
                evidence,
                observed: .restarts(restarts),
                note: "With a restart policy, an exit during or soon after a fault is no violation."
            )
        }
        let finished = analysis.program.lastEnds.filter { $0.kind == .exited }
        guard let last = finished.min(by: { $0.time < $1.time }) else {
            return .met(evidence, observed: .remark("no failure until the lab stopped it"))
        }
        let isEarly = analysis.faults.contains { last.time < $0.start }
        return .met(
            evidence,
            observed: .exitStatus(self.status),
            note: isEarly
                ? "\(analysis.program.instances.count == 1 ? "The program" : last.instance) exited at \(analysis.clock.moment(last.time)), before the last fault."
                : ""
        )
    }

    /// A sentence, with a space after it, on how to declare an exit that may be intended; empty for others.
    private func advice(on exit: ProgramEvent, in analysis: RunAnalysis) -> String {
        guard let status = exit.number, exit.kind != .restarting,
            analysis.program.holders.isObserved
        else { return "" }
        return exit.kind == .stopped
            ? "If that is intended, add \"exitStatus: \(status)\" to the expectations. "
            : "If it exits on purpose when it loses the election, give the program the key restart. "
    }

    private func log(of exit: ProgramEvent) -> String {
        guard !exit.output.isEmpty else {
            return "Its output is in logs/\(exit.instance).log of the run's directory."
        }
        return (["The end of logs/\(exit.instance).log:"] + exit.output).joined(separator: "\n    ")
    }

    /// A sentence if the lab has stopped a program of which it knows nothing else.
    private func unfinishedTest(in program: ProgramTimeline) -> String? {
        let reporting = program.events.lazy.filter {
            [.act, .value, .registered].contains($0.kind)
        }
        let elected = program.holders.election?.states.compactMap(\.event.instance) ?? []
        let known = Set(
            Set(reporting.map(\.instance) + elected + self.services).map(ProgramTimeline.program)
        )
        // The check of the election says why it has no holder.
        guard program.holders.election == nil || !elected.isEmpty else { return nil }
        let stopped = program.lastEnds.first {
            [.stopped, .killed].contains($0.kind)
                && !known.contains(ProgramTimeline.program(of: $0.instance))
        }
        return stopped.map {
            "The lab had to stop \($0.instance), which may be a test suite with a failed test."
                + " Give a test --wait DURATION, or declare a service with --service."
        }
    }

    /// A sentence if no program has met a fault.
    private func earlyEnd(in analysis: RunAnalysis) -> String? {
        guard let first = analysis.faults.first,
            let last = analysis.program.lastEnds.map(\.time).max(),
            last < first.requestedStart
        else { return nil }
        return "Your program ended at \(analysis.clock.moment(last)), before the first fault."
            + " Let it run for longer, or start the faults earlier."
    }

    /// A program may notice a fault only when a lease or a timeout of its own has run out.
    private func isUnexplainedRestart(_ event: ProgramEvent, _ faults: [FaultRecord]) -> Bool {
        let grace: Int64 = 30_000_000_000
        return event.kind == .restarting && event.number != Int64(self.status)
            && !faults.contains {
                $0.requestedStart <= event.time && event.time - grace <= $0.end ?? .max
            }
    }
}
