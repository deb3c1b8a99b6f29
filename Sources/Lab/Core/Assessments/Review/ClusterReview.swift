package import ClusterModel
import Faults
import Histories
import LabEvents
import TerminalText
import Timelines
import Verdicts

/// The conclusions of `tern run assess`: answers and advice, which never change the verdict.
package struct ClusterReview: Sendable {
    /// One for each question that applies, in order.
    package let answers: [Answer]
    /// Whether the lab has rules for the settings of this cluster.
    package let judgesSettings: Bool
    /// The most important first.
    package let advice: [Advice]
    /// The conclusion in a few words.
    package let summary: String
    /// The explanation and the remedy if a busy machine has spoiled the times.
    package let busyNote: String?
    /// The subjects on which the run could give no advice, in sentences.
    package let unknowns: [String]
    /// The command that assesses `advised.yaml`; nil if the run has no such file.
    package let advisedCommand: String?

    /// The changes that turn the cluster file into `advised.yaml`, in order.
    package var edits: [ClusterEdit] { self.advice.flatMap(\.edits) }

    init(of evaluation: RunEvaluation, _ overview: RunOverview) {
        let evidence = ReviewEvidence(evaluation, overview)
        self.answers = evidence.answers
        self.judgesSettings = evidence.rules.judgesSettings
        self.advice = self.judgesSettings ? evidence.advice : []
        self.summary = evidence.summary(of: self.answers, self.advice)
        self.busyNote = evidence.busyNote
        self.unknowns = self.judgesSettings ? evidence.unknowns : []
        let hasEdits = self.advice.contains { !$0.edits.isEmpty }
        self.advisedCommand =
            hasEdits && !evidence.wasInterrupted
            ? evaluation.analysis.history[.advisedCommand] : nil
    }
}

extension ReviewEvidence {
    fileprivate func summary(of answers: [Answer], _ advice: [Advice]) -> String {
        func sentence(_ count: Int, _ noun: String, _ predicate: String) -> String? {
            guard count > 0 else { return nil }
            return "\(Figures.quantity(count, noun)) \(count == 1 ? "is" : "are") \(predicate)."
        }
        let verdict: String? =
            switch self.evaluation.status {
            case .holds: nil
            case .violated: "The run found a violation."
            case .inconclusive:
                self.wasBusy || self.wasInterrupted ? nil : "The run is inconclusive."
            }
        let sentences = [
            self.wasInterrupted ? "The run was interrupted." : nil,
            self.wasBusy ? "This machine was busy, so the times are unreliable." : nil,
            self.analysis.lackOfTolerance, verdict,
            sentence(answers.count { $0.status == .no && !$0.question.isOpen }, "answer", "no"),
            sentence(answers.count { $0.status == .undecided }, "answer", "undecided"),
            sentence(advice.count, "change", "advised"),
        ].compactMap(\.self)
        guard sentences.isEmpty else { return sentences.joined(separator: " ") }
        if answers.contains(where: { $0.status == .no }) { return "The cluster failed a step." }
        return self.rules.cleanSummary
    }

    fileprivate var busyNote: String? {
        guard self.wasBusy else { return nil }
        let delay = self.analysis.delay.map { "up to \(SpanText.rounded($0.length)) " } ?? ""
        let repetition = self.command().map { ": \($0)" } ?? "."
        return
            "The lab ran \(delay)late, so the times and the failed requests in this report may be"
            + " caused by the machine. The answer on data is not affected."
            + " Stop other work and repeat the run\(repetition)"
    }

    fileprivate var unknowns: [String] {
        var sentences: [String] = []
        if self.setup.zones.isEmpty {
            sentences.append(
                "The placement in zones is unknown, because the cluster file has no zones."
            )
        }
        if !self.hasData {
            sentences.append(
                "The database was empty, so start times and memory are lower bounds, and the room under the quota is untested; add --data."
            )
        }
        if self.lacksCompaction == nil {
            sentences.append(
                "The members do not compact their history, and only a snapshot shows whether a client does."
            )
        }
        if self.wasBusy, self.setup.startLimit != nil {
            sentences.append(
                "The timing of the probes is not judged, because this machine was busy."
            )
        }
        return sentences
    }
}
