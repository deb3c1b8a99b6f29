import Checkers
import Faults
import Histories
import LabEvents
import Results
import Timelines

extension RunEvaluation {
    /// The likely causes of a verdict other than Holds, and the next step.
    var advice: [Remark] {
        guard self.status != .holds else { return [] }
        let causes = self.likelyCauses.map { Remark(.fact, $0) }
        // Other histories have no logs, and no experiment to repeat.
        guard self.analysis.timeline.start(of: .setup) != nil else { return causes }
        if self.status == .violated { return causes + self.stepsAfterViolation }
        return causes.isEmpty ? [Remark(.nextStep, self.stepAfterDoubt)] : causes
    }

    private var stepsAfterViolation: [Remark] {
        let report = Remark(
            .openReport,
            "Next: open the report, which shows the violation beside the run's timeline."
        )
        let shrink = Remark(.shrink, "tern shrink finds the faults that the violation needs.")
        let canShrink = self.analysis.faults.count > 1 && !self.analysis.history.isOfExistingCluster
        return canShrink ? [report, shrink] : [report]
    }

    private var stepAfterDoubt: String {
        let history = self.analysis.history
        if self.analysis.wasInterrupted, history.crashes.isEmpty {
            return "Next: repeat the run, and let it finish."
        }
        if let failed = self.firstFailedStep, failed.isOperation {
            let hasOneMember = failed.resolved.count == 1 && !failed.isLeaderTransfer
            let logs = hasOneMember ? "logs/\(failed.resolved[0]).log" : "the members' logs"
            return "Next: read the operation's probes in the report, and \(logs)."
        }
        if !self.analysis.faults.isEmpty, self.analysis.faults.allSatisfy(\.wasSkipped) {
            return "Next: choose a step or a target that changes the cluster."
        }
        // An interruption also keeps the lab from probing a fault.
        let lacksEffect =
            !self.analysis.isUnfinished && FaultEffects(of: self.analysis).doubt != nil
        if self.firstFailedStep != nil || lacksEffect {
            return
                "Next: read the fault's probes in the report. If they blame this machine, run tern doctor."
        }
        if self.undecided.first?.reason == .restore {
            return "Next: read the report's section on the restore, and the members' logs."
        }
        if self.analysis.failedRequests.total.requests == 0,
            self.analysis.timeline.start(of: .load) != nil
        {
            return "Next: raise the duration or the rate."
        }
        // An operation that succeeded has dealt with the exits of its members.
        let crash = history.crashes.first { time, crash in
            !self.analysis.faults.contains {
                $0.isOperation && $0.resolved.contains(crash.member)
                    && $0.requestedStart <= time
                    && time <= $0.end ?? time
            }
        }
        if let member = crash?.event.member {
            return "Next: read logs/\(member).log in the run's directory."
        }
        if self.undecided.first?.reason == .faultNotInjected {
            return "Next: change the experiment so that the step can run, and repeat it."
        }
        let open = self.results.filter { $0.status == .inconclusive }
        let areOnlyLimitsOpen = !open.isEmpty && open.allSatisfy(\.name.limitsAvailability)
        // Any other doubt may be what left the limit undecided.
        if areOnlyLimitsOpen, self.undecided.allSatisfy({ $0.reason == .expectation }) {
            let hasCanary = history.operations.contains(where: \.isCanary)
            return hasCanary
                ? "Next: repeat the run, or choose a limit outside the measured range."
                : "Next: try a higher rate. Without the canary, only the workload's requests measure the times."
        }
        let hasErrors = history.operations.contains { $0.outcome != .ok }
        let errors = hasErrors ? " The report lists the clients' errors." : ""
        if let doubt = self.undecided.first, doubt.reason == .noRecovery {
            if self.results.contains(where: { $0.name == .takeovers && $0.doubt == doubt }) {
                return "Next: read your program's output in logs/, beside the report's timeline."
            }
            return "Next: read the members' logs. This is often a bug in the system.\(errors)"
        }
        return "Next: remove the cause and repeat the run.\(errors)"
    }
}
