import Faults
import Histories
import LabEvents
import TerminalText
import Timelines

extension ReviewEvidence {
    var diskDraft: AnswerDraft {
        let hasFollowers = self.analysis.initialVoters.count > 1
        var draft = AnswerDraft(
            .disk,
            needing: hasFollowers ? Self.diskTopics : [.leaderDisk, .allDisks]
        )
        let trials = self.trials(.leaderDisk, .followerDisk, .allDisks)
        let kills = trials.compactMap { trial in
            self.killDescription(in: trial).map {
                "In the step \"\(trial.step.title)\", \($0), which hides the effect of the disk."
            }
        }
        let idle = trials.first { !$0.hasRequests }.map {
            "The workload sent no request during the step \"\($0.step.title)\"."
        }
        draft.doubts = [kills.first, idle]
        for (topic, role) in zip(Self.diskTopics, ["the leader", "a follower", "all members"]) {
            // A kill or a failed recovery changes the cluster, so later steps are not comparable.
            let trialsBySyncTime = self.attempts([topic]).prefix {
                self.killDescription(in: $0) == nil && !$0.hasFailed
            }
            .filter { $0.isComplete && $0.hasRequests }
            guard let slowest = trialsBySyncTime.last else { continue }
            draft.figures.append("On \(role), \(self.limits(of: trialsBySyncTime, upTo: slowest)).")
            if self.isHarmless(slowest),
                let lower = trialsBySyncTime.first(where: \.hasManyFailures)
            {
                draft.doubts.append(
                    "On \(role), requests failed with syncs of \(lower.syncText) but not of \(slowest.syncText), so the disk may not be the cause."
                )
            }
        }
        let shortest = trials.map { Int64($0.row.window.count) }.min()
        draft.figures += [
            "A request times out after \(SpanText.rounded(self.setup.clientTimeout)).",
            shortest.map {
                "A disk that stays slow for over \(SpanText.rounded($0)) may do more harm."
            },
        ]
        return draft
    }

    /// The times without a known leader that a step caused, or that began during it.
    private func leaderlessPeriods(in trial: Trial) -> [Election] {
        self.analysis.vacancies.filter {
            $0.fault == trial.row.fault || trial.row.window.contains($0.time.lowerBound)
        }
    }

    private func isHarmless(_ trial: Trial) -> Bool {
        trial.row.failedRequests.total.failed == 0 && trial.failures.failed == 0
            && self.leaderlessPeriods(in: trial).isEmpty
    }

    /// Describes the longest harmless sync time, the shortest with many failures, and the shortest with an election.
    private func limits(of trialsBySyncTime: [Trial], upTo slowest: Trial) -> String {
        let harm = self.hasLeader ? "neither failed requests nor elections" : "no failed requests"
        let harmless = trialsBySyncTime.prefix(while: self.isHarmless)
        var parts = harmless.suffix(1).map { "syncs of \($0.syncText) cause \(harm)" }
        guard harmless.count < trialsBySyncTime.count else {
            let outlastsRequests = slowest.syncTime > self.setup.clientTimeout
            return parts[0] + (outlastsRequests ? ", so requests do not wait for them" : "")
        }
        let limit = "\(Figures.fixed(100 * Self.noticeableShare, 0))%"
        if let first = trialsBySyncTime.first(where: \.hasManyFailures) {
            parts.append("\(first.failureText) fail with syncs of \(first.syncText)")
        } else {
            parts.append("under \(limit) of requests fail with syncs of up to \(slowest.syncText)")
        }
        if let first = trialsBySyncTime.first(where: {
            !self.leaderlessPeriods(in: $0).allSatisfy(\.isSameTerm)
        }) {
            parts.append("the first election comes with syncs of \(first.syncText)")
        } else if let first = trialsBySyncTime.first(where: {
            !self.leaderlessPeriods(in: $0).isEmpty
        }) {
            parts.append("at \(first.syncText) there is a time without a known leader")
        } else if self.hasLeader {
            parts.append("there is no election up to \(slowest.syncText)")
        }
        return parts.joined(separator: "; ")
    }
}

extension ReviewEvidence.Trial {
    fileprivate var syncTime: Int64 { self.step.syncTime ?? 0 }
    fileprivate var syncText: String { SpanText.rounded(self.syncTime) }
    fileprivate var hasRequests: Bool { self.row.failedRequests.total.requests > 0 }

    fileprivate var hasManyFailures: Bool {
        max(self.failures.share, self.row.failedRequests.total.share)
            >= ReviewEvidence.noticeableShare
    }

    /// The application's share of failed requests if it is noticeable, and otherwise the workload's.
    fileprivate var failureText: String {
        self.failures.share >= ReviewEvidence.noticeableShare
            ? "\(self.failures.text) of requests"
            : "\(self.row.failedRequests.total.text) of the workload's requests"
    }
}
