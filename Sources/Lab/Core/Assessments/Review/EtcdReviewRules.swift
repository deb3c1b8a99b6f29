import ClusterModel
import LabEvents
import Verdicts

/// The assessment of a store with etcd's API, whose releases, settings and files the lab knows.
struct EtcdReviewRules: ReviewRules {
    let judgesSettings = true
    let requiredChecks: [CheckName] = [.linearizable, .lostAcks]
    let cleanSummary = "Nothing needs changing."
    let failoverRemedy = ""

    func drafts(from evidence: ReviewEvidence) -> [AnswerDraft] {
        [
            evidence.dataDraft, evidence.failuresDraft, evidence.maintenanceDraft,
            evidence.upgradeDraft, evidence.restoreDraft, evidence.diskDraft,
            evidence.kubernetesDraft,
        ]
    }

    func judgeData(_ evidence: ReviewEvidence, in draft: inout AnswerDraft) {
        draft.objections += [evidence.knownBugs?.evidence, evidence.objectionToRestarts]
        draft.doubts += [evidence.doubtOfKnownBugs, evidence.doubtOfStorage]
    }

    func judgeUpgrade(_ evidence: ReviewEvidence, in draft: inout AnswerDraft) {
        draft.objections += evidence.upgradeObjections + [evidence.objectionToRestarts]
        draft.doubts += [evidence.doubtOfUpgrade, evidence.doubtOfFlags]
        guard let reached = evidence.upgradeTarget ?? evidence.releaseAfterUpgrade,
            reached.minor >= 6
        else { return }
        if evidence.snapshot?.falseLearners == 0 {
            draft.doubts.append(evidence.remarkOnRecords)
        } else {
            draft.objections.append(evidence.remarkOnRecords)
        }
    }

    func doubtOfDataDirectory(_: ReviewEvidence) -> String? { nil }
}
