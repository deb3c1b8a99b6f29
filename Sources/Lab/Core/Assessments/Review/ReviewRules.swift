import Verdicts

/// The questions, rules and words of an assessment that depend on the kind of cluster.
protocol ReviewRules: Sendable {
    /// Whether the lab has advice on the cluster's settings.
    var judgesSettings: Bool { get }
    /// The checks without which no answer is yes.
    var requiredChecks: [CheckName] { get }
    /// The summary of a run without an objection or a doubt.
    var cleanSummary: String { get }
    /// The remedy for a step that ended before a failover, with a leading space; empty if there is none.
    var failoverRemedy: String { get }

    /// The answers to the questions that apply, in order.
    func drafts(from evidence: ReviewEvidence) -> [AnswerDraft]
    /// These two add to the parts of an answer that all clusters share.
    func judgeData(_ evidence: ReviewEvidence, in draft: inout AnswerDraft)
    func judgeUpgrade(_ evidence: ReviewEvidence, in draft: inout AnswerDraft)
    /// A sentence if the data may lie outside the directories that a power loss reverts.
    func doubtOfDataDirectory(_ evidence: ReviewEvidence) -> String?
}
