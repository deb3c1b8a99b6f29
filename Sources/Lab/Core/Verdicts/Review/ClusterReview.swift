import Checkers
import Histories

/// The answer of an assessment to one of an operator's questions.
package struct Answer: Sendable, Hashable {
    package enum Question: String, Sendable, CaseIterable {
        case data, failures, maintenance, upgrade, restore, disk, kubernetes

        package var text: String {
            switch self {
            case .data: "Is acknowledged data safe?"
            case .failures: "What happens if a member or a zone is lost?"
            case .maintenance: "Can we restart, defragment and replace members by day?"
            case .upgrade: "Is the upgrade safe, and can we go back?"
            case .restore: "How long does a restore take?"
            case .disk: "How slow may a disk become?"
            case .kubernetes: "What does Kubernetes see?"
            }
        }
    }

    package let question: Question
    package let text: String
    /// Whether the run has any evidence for it.
    package let isTested: Bool
    /// The command that tests the part that this run left out.
    package let command: String?

    init(
        _ question: Question,
        _ sentences: [String?],
        isTested: Bool = true,
        command: String? = nil
    ) {
        self.question = question
        self.text = sentences.compactMap(\.self).joined(separator: " ")
        self.isTested = isTested
        self.command = command
    }
}

/// The conclusions of `tern run assess`: answers and advice, which never change the verdict.
package struct ClusterReview: Sendable {
    /// One for each question, in order.
    package let answers: [Answer]
    /// The most important first.
    package let advice: [Advice]
    /// The conclusion in one sentence.
    package let summary: String
    /// The subjects on which the run could give no advice, in sentences.
    package let unknowns: [String]

    init(of judgement: Judgement, _ assessment: Assessment) {
        let evidence = ReviewEvidence(judgement, assessment)
        self.answers = evidence.answers
        self.advice = evidence.advice
        let changes = Figures.quantity(self.advice.count, "change")
        let status: String? =
            switch judgement.status {
            case .holds: self.advice.isEmpty ? "Nothing needs changing." : nil
            case .violated: "The run found a violation."
            case .inconclusive: "The run is incomplete."
            }
        let advised =
            self.advice.isEmpty
            ? nil : "\(changes) \(self.advice.count == 1 ? "is" : "are") advised."
        self.summary = [judgement.course.lackOfTolerance, status, advised].compactMap(\.self)
            .joined(separator: " ")
        self.unknowns = [
            judgement.course.setup.zones.isEmpty
                ? "The placement in zones is unknown, because the cluster file has no zones." : nil,
            evidence.hasData
                ? nil
                : "The database was empty, so start times and memory are lower bounds, and the room under the quota is untested; add --data.",
        ].compactMap(\.self)
    }
}
