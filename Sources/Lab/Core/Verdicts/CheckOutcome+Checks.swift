import Checkers
import Histories

/// How the parts of a judgement become findings and doubts.
extension CheckOutcome {
    /// Adds what those who recorded the history knew and its operations do not tell: its events
    /// `finding` and `doubt`.
    mutating func addRecorded(in history: History) {
        self.findings += history.events(of: Finding.self).map(\.event)
        for (_, doubt) in history.events(of: DoubtEvent.self) { self.doubt(doubt.text) }
    }

    mutating func add(_ verdict: Verdict) {
        switch verdict {
        case .valid: break
        case .invalid(let violation): self.add(violation)
        case .unknown(let undecided): self.doubt(undecided.sentence)
        }
    }

    mutating func add(_ report: GuaranteeReport?) {
        guard let report else { return }
        for violation in report.violations { self.add(violation) }
        for undecided in report.undecided { self.doubt(undecided.sentence) }
    }

    private mutating func add(_ violation: Violation) {
        let finding = Finding(violation)
        if !self.findings.contains(finding) { self.findings.append(finding) }
    }

    /// Adds a reason to doubt the run, once.
    mutating func doubt(_ sentence: String) {
        if !self.undecided.contains(sentence) { self.undecided.append(sentence) }
    }

    /// Doubts a run that lacks a final read through a member from which it demands progress.
    mutating func requireFinalReads(in history: History) {
        guard let plan = history.events(of: ProgressEvent.self).last?.event else { return }
        let start = history.events(of: RunPhase.self).last { $0.event == .final }?.time ?? .min
        let label = history.labels.firstIndex(of: "final")
        let served = history.operations.filter {
            Int($0.label) == label && $0.outcome == .ok && $0.call >= start
                && history.operationClass($0) == .read
        }.map { Int($0.member) }
        let unread = plan.members.filter {
            history.members.firstIndex(of: $0).map(served.contains) != true
        }
        guard plan.needsOnlyOne ? served.isEmpty : !unread.isEmpty else { return }
        let names = plan.needsOnlyOne ? "any endpoint" : unread.joined(separator: ", ")
        self.doubt("No final read succeeded through \(names).")
    }

    /// Doubts a run with too few successful operations, unless it shows a violation.
    mutating func weigh(_ history: History, least: Int, results: [ExpectationResult]) {
        let end = history.events(of: ProgressEvent.self).last?.time
        let succeeded = history.operations.count {
            $0.outcome == .ok && !$0.isCanary
                && (end == nil || $0.process < History.firstFinalReadProcess)
        }
        guard succeeded < least else { return }
        if history.operations.isEmpty {
            self.doubt("The history contains no operations.")
        } else if succeeded == 0 {
            self.doubt("No operation \(end == nil ? "in the history" : "of the load") succeeded.")
        } else if self.findings.isEmpty, !results.contains(where: { $0.status == .violated }) {
            self.doubt(
                "Only \(Figures.quantity(succeeded, "operation")) succeeded. Holds requires at"
                    + " least \(Figures.count(least))."
            )
        }
    }
}

extension Finding {
    init(_ violation: Violation) {
        self.init(
            kind: violation.kind.rawValue,
            sentence: violation.sentence,
            detail: violation.detail,
            witness: violation.witness
        )
    }
}
