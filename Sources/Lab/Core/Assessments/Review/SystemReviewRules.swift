import Checkers
import Faults
import Histories
import LabEvents
import Timelines
import Verdicts

/// The assessment of a system, of which the lab knows only its promises.
struct SystemReviewRules: ReviewRules {
    let judgesSettings = false
    let requiredChecks: [CheckName] = [.lostAcks]
    let cleanSummary = "The cluster passed every step that ran."
    let failoverRemedy = " If a failover takes longer, raise system.promises.failoverTime."

    func drafts(from evidence: ReviewEvidence) -> [AnswerDraft] {
        var maintenance = evidence.maintenanceDraft
        maintenance.title = "Can we restart and replace members by day?"
        var disk = evidence.diskDraft
        if evidence.failsWithoutFault {
            disk.doubts = [
                "Requests fail even without a fault, which hides the effect of the disk."
            ]
            disk.figures = []
        }
        return [
            evidence.dataDraft, evidence.failuresDraft, maintenance, evidence.upgradeDraft, disk,
        ]
    }

    func judgeData(_ evidence: ReviewEvidence, in draft: inout AnswerDraft) {
        draft.remarks.append(evidence.remarkOnStaleReads)
        draft.remarks.append(
            evidence.evaluation.caveats.first { $0.kind == .uncheckedIsolation }?.sentence
        )
    }

    /// Only the steps themselves count.
    func judgeUpgrade(_: ReviewEvidence, in _: inout AnswerDraft) {}

    func doubtOfDataDirectory(_ evidence: ReviewEvidence) -> String? {
        let hasSyncs = evidence.attempts(ReviewEvidence.diskTopics).contains(
            where: \.fault.tookEffect
        )
        guard !hasSyncs else { return nil }
        return "The lab saw no sync in TERN_DATA_DIR, so the power loss may have missed the data."
    }
}

extension ReviewEvidence {
    fileprivate var remarkOnStaleReads: String? {
        guard self.evaluation.results.contains(where: { $0.name == self.evaluation.orderCheck })
        else { return "Stale reads were allowed." }
        guard self.evaluation.outcome.violations.first?.kind == .staleRead else { return nil }
        return "If the system allows stale reads, set system.promises.linearizable to false."
    }

    /// Whether a client program fails before any fault, as one does that sends writes to a replica.
    fileprivate var failsWithoutFault: Bool {
        guard let first = self.analysis.faults.first else { return false }
        let end = first.requestedStart - self.setup.clientTimeout
        let early = self.analysis.history.operations.filter {
            !$0.isCanary && ($0.call < end || $0.ret < first.requestedStart)
        }
        let failed = early.count { $0.outcome != .ok }
        return Double(failed) > Self.noticeableShare * Double(early.count)
    }
}
