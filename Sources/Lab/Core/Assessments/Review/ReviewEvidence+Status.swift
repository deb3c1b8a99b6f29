import ClusterModel
import Histories
import LabEvents
import Verdicts

extension ReviewEvidence {
    var dataChecks: [CheckName] { [self.evaluation.orderCheck, .lostAcks, .agreement] }

    /// A violation leaves no yes, and only the summary announces it.
    var isViolated: Bool { self.evaluation.status == .violated }

    /// The only way to an answer, which is yes only if all its evidence is there.
    func answer(from draft: AnswerDraft) -> Answer {
        let isTimed = draft.question != .data
        let isSpoiled = isTimed && self.wasBusy
        let attempts = draft.obstacle == nil ? self.attempts(draft.topics) : []
        let objections = draft.objections.compactMap(\.self)
        let limits = isSpoiled ? [] : draft.exceededLimits.compactMap(\.self)
        let hasFailedStep = isTimed && !isSpoiled && attempts.contains(where: \.hasFailed)
        let commonDoubts = [
            isSpoiled ? "This machine was busy, so the run shows no reliable times." : nil,
            isTimed && objections.isEmpty ? self.probeObstacle : nil,
            self.mishap(among: attempts),
            self.isViolated || self.wasInterrupted ? nil : self.doubtOfChecks(onDataOnly: !isTimed),
        ]
        let doubts = (commonDoubts + draft.doubts + self.omissions(draft.topics)).compactMap(\.self)

        let status: Answer.Status =
            if !objections.isEmpty || !limits.isEmpty || hasFailedStep {
                .no
            } else if attempts.isEmpty {
                .notTested
            } else {
                doubts.isEmpty && !self.isViolated && !self.wasInterrupted ? .yes : .undecided
            }

        let opening: String? =
            switch status {
            case .yes: draft.question.isOpen ? nil : "Yes."
            case .no: draft.question.isOpen ? nil : "No."
            case .undecided: self.isViolated ? "Undecided because of the violation." : "Undecided."
            case .notTested:
                "Not tested, because \(draft.obstacle ?? self.reasonForOmitting(draft.topics) ?? "the run has no such step")."
            }
        var sentences: [String?] = objections + limits
        if !attempts.isEmpty {
            sentences += doubts
            sentences += isSpoiled ? [] : draft.figures
        }
        sentences += draft.remarks
        if !attempts.isEmpty { sentences.append(self.difference(concerning: draft.question)) }
        return Answer(
            question: draft.question,
            title: draft.title,
            status: status,
            opening: opening,
            sentences: sentences.compactMap(\.self),
            command: draft.command
        )
    }

    /// A sentence about a check that is undecided or missing in a run without a violation.
    func doubtOfChecks(onDataOnly: Bool) -> String? {
        let results = self.evaluation.results.filter {
            $0.isApplicable && (!onDataOnly || self.dataChecks.contains($0.name))
        }
        if let open = results.first(where: { $0.status != .holds }) {
            return "The check \"\(open.name.subject)\" has no result."
        }
        if let name = self.rules.requiredChecks.first(where: { !results.map(\.name).contains($0) })
        {
            return "The check \"\(name.subject)\" did not run."
        }
        // These concern only the times, or their own step or check.
        let limited: [Undecided.Reason] = [
            .harnessDelay, .faultNotInjected, .faultNotVerified, .faultNotHealed, .noRecovery,
            .expectation, .possibleSelfFencing, .undeclaredExit,
        ]
        let isSound = self.evaluation.undecided.allSatisfy { limited.contains($0.reason) }
        return isSound ? nil : "The run could not be checked completely."
    }

    /// One sentence for each reason why steps on these topics did not run.
    private func omissions(_ topics: [AssessedStep.Topic]) -> [String?] {
        let missing = self.missingSteps(topics)
        var reasons: [String] = []
        for reason in missing.map(self.reason(forOmitting:)) where !reasons.contains(reason) {
            reasons.append(reason)
        }
        return reasons.map { reason in
            let steps = missing.filter { self.reason(forOmitting: $0) == reason }
            let others = steps.count > 1 ? " and \(steps.count - 1) more" : ""
            return "The step \"\(steps[0].title)\"\(others) did not run, because \(reason)."
        }
    }

    private func difference(concerning question: Answer.Question) -> String? {
        let subjects = self.cluster.differences.filter {
            question != .data || $0 == .release || $0 == .flags
        }
        guard !subjects.isEmpty else { return nil }
        let verb = self.cluster.release == nil ? "may differ" : "differs"
        return "The copy \(verb) in its \(subjects.map(\.text).joined(separator: " and "))."
    }
}
