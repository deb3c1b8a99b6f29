import Histories
import LabEvents
import TerminalText

/// Whether enough operations of the load succeeded for a verdict to rest on.
struct LoadSize {
    private let history: History
    private let least: Int

    init(of history: History, least: Int) {
        self.history = history
        self.least = least
    }

    /// A violation needs no more operations than those that show it.
    func result(isViolated: Bool) -> CheckResult {
        let doubt = self.lack(isViolated: isViolated).map { Undecided(.tooFewOperations, $0) }
        return CheckResult(.enoughOperations, doubts: [doubt])
    }

    private func lack(isViolated: Bool) -> String? {
        let isRun = !self.history.events(of: ProgressEvent.self).isEmpty
        let succeeded = self.history.operations.count {
            $0.outcome == .ok && !$0.isCanary
                && (!isRun || $0.process < History.firstFinalReadProcess)
        }
        guard succeeded < self.least else { return nil }
        if self.history.operations.isEmpty { return "The history contains no operations." }
        if succeeded == 0 {
            return "No operation \(isRun ? "of the load" : "in the history") succeeded."
        }
        guard !isViolated else { return nil }
        return "Only \(Figures.quantity(succeeded, "operation")) succeeded. Holds requires at"
            + " least \(Figures.count(self.least)) here: a tenth of those planned, but no more than 100."
    }
}
