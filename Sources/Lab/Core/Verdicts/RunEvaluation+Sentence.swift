import Checkers
import Faults
import Histories
import LabEvents
import TerminalText
import Timelines

extension RunEvaluation {
    /// The verdict in one line, the word first.
    package var sentence: String { "\(self.status.word): \(self.reason)" }

    /// The verdict without its word.
    package var reason: String { self.reasons.joined(separator: " ") }

    /// The sentences of `reason`; only a run that holds has more than one.
    package var reasons: [String] {
        switch self.status {
        case .violated: [self.violation]
        case .inconclusive: [self.doubt]
        case .holds: self.success
        }
    }

    /// What shows the violation, with names, values and times; empty when nothing is violated, or the
    /// sentence says it all.
    package var evidence: String {
        if let finding = self.outcome.violations.first { return finding.detail }
        return self.results.first { $0.status == .violated }?.detail ?? ""
    }

    package var doubts: [String] { self.undecided.map(\.sentence) }

    private var violation: String {
        if let finding = self.outcome.violations.first { return finding.sentence }
        let broken = self.results.first { $0.status == .violated }
        return broken?.statement ?? "An expectation was not met."
    }

    private var doubt: String {
        let doubts = self.doubts
        let first = doubts.first ?? "The run could not be checked."
        if doubts.count < 2 { return first }
        return "\(first) (and \(Figures.quantity(doubts.count - 1, "more reason")))"
    }

    private var success: [String] {
        let count = self.results.count(where: \.isApplicable)
        let operations = Figures.quantity(
            self.analysis.history.operations.count { !$0.isCanary },
            "operation"
        )
        let extent =
            self.analysis.history.operations.isEmpty ? "without a workload" : "in \(operations)"
        let met =
            count == 0
            ? "no violation was found \(extent)."
            : "\(count) of \(Figures.quantity(count, "expectation")) met \(extent)."
        let effects = FaultEffects(of: self.analysis)
        let completed = effects.operationSummary ?? ""
        let withoutSteps = self.analysis.availability?.summary ?? "No fault was injected."
        let faults = effects.summary ?? (completed.isEmpty ? withoutSteps : "")
        let exits = self.analysis.exits.sentences.joined(separator: " ")
        let versions = self.analysis.timeline.storeChanges(until: self.analysis.duration)
        let first = [met, self.analysis.program.summary].compactMap(\.self).joined(
            separator: " "
        )
        let others = [faults, completed] + versions + [exits, self.restores.summary]
        return [first] + others.filter { !$0.isEmpty }
            + self.caveatSentences
    }
}

extension ProgramTimeline {
    /// What happened to the program of a run that holds; nil without a program.
    fileprivate var summary: String? {
        guard !self.instances.isEmpty else { return nil }
        if self.handovers > 0 {
            let longest = Self.resolution.text(of: self.takeovers.map(\.bounds).maximum)
            return "Your program had \(Figures.quantity(self.handovers, "takeover")),"
                + " and its longest time without a holder was \(longest)."
        }
        return self.lastEnds.allSatisfy { $0.kind == .exited }
            ? "Your program finished without a failure."
            : "Your program ran until the end without a failure."
    }
}
