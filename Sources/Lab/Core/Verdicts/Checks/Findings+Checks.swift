import Checkers
import Faults
import Histories
import LabEvents
import Timelines

extension Findings {
    /// Runs all checks of a run.
    ///
    /// Those of a later group read the findings of the earlier ones.
    init(
        of analysis: RunAnalysis,
        against expectations: Expectations,
        model: any DataModel,
        data: DataCheck,
        known: CheckOutcome
    ) {
        let operations = OperationReview(data, in: analysis, against: expectations)
        let digests = DigestComparison(of: analysis.history)
        let results = expectations.results(
            of: data,
            model: model,
            analysis: analysis,
            digests: digests
        )
        .map(operations.weighed)
        let finalReads = FinalReadReview(of: analysis, model: model)
        var findings = Findings(
            numbering:
                analysis.ownChecks + analysis.memberChecks(digests: digests) + [
                    CheckResult(.nothingKnown, known), operations.result, finalReads.result,
                    LeaderReview(analysis: analysis).result(beside: results),
                    CheckResult(
                        .allKeysServedAgain,
                        doubts: [expectations.progress ? analysis.unservedKeys : nil]
                    ),
                    CheckResult(
                        .holdersWereExclusive,
                        violations: [expectations.exclusive ? analysis.exclusivity.violation : nil]
                    ),
                ]
        )
        findings = findings.adding([finalReads.addedMembers(after: findings)])

        let isViolated = findings.status == .violated || results.contains { $0.status == .violated }
        let size = LoadSize(of: analysis.history, least: expectations.operationsMin)
        // Without any answer, each expectation would only repeat the doubt about the load.
        let hasAnswers = data.results.sweep.ok > 0 || expectations.operationsMin == 0
        let checks = results.enumerated().map { position, result in
            CheckResult(
                result.reconciled(with: findings),
                position: position,
                doubt: hasAnswers ? result.doubt : nil
            )
        }
        let noHolder = results.first { $0.name == .takeovers && $0.doubt?.reason == .noRecovery }
        let last = [
            CheckResult(.programHadHolder, doubts: [noHolder?.doubt]),
            size.result(isViolated: isViolated),
        ]
        self = findings.adding(checks + last)
    }
}

extension RunAnalysis {
    /// The checks of the lab itself: its delays, its faults and its record.
    fileprivate var ownChecks: [CheckResult] {
        let effects = FaultEffects(of: self)
        let pauses = PauseReview(of: self)
        return self.probeChecks + [
            CheckResult(.runFinished, doubts: [self.isUnfinished ? .unfinished : nil]),
            CheckResult(
                .nothingRecorded,
                violations: self.history.events(of: Violation.self).map(\.event),
                doubts: self.history.events(of: Undecided.self).map(\.event)
            ),
            CheckResult(.historyIsWhole, doubts: [self.doubtAboutEnd]),
            CheckResult(.pausesHeld, doubts: pauses.undecided, remarks: pauses.remarks),
            CheckResult(.stepsActed, remarks: effects.remarks),
            CheckResult(.someStepActed, doubts: [effects.doubt]),
        ]
    }

    /// The checks that need neither a checker nor a whole history.
    var probeChecks: [CheckResult] {
        let failures = self.faults.map { fault in
            fault.complaint.map {
                Undecided(fault.outcome == .notHealed ? .faultNotHealed : .faultNotVerified, $0)
            }
        }
        return [
            CheckResult(.labWasOnTime, doubts: [self.longDelay]),
            CheckResult(.probesPassed, doubts: failures),
        ]
    }

    /// The checks of the members that apply whatever a run expects.
    fileprivate func memberChecks(digests: DigestComparison) -> [CheckResult] {
        let crashes = CrashReview(of: self)
        let startLimits = StartLimitReview(of: self)
        return [
            CheckResult(.noCrash, crashes.outcome, remarks: crashes.remarks),
            CheckResult(
                .unitsKeptStarting,
                doubts: [startLimits.doubt],
                remarks: startLimits.remarks
            ),
            CheckResult(
                .membersAgree,
                violations: [
                    AgreementChecker.difference(in: self),
                    digests.violation(in: self.history),
                ]
            ),
        ]
    }

    /// A file that was cut off lacks its last events, which include the crashes.
    private var doubtAboutEnd: Undecided? {
        if self.history.isTruncated {
            return Undecided(
                .incompleteHistory,
                "The last line of the history is truncated and was ignored."
            )
        }
        // An unfinished run has this doubt already.
        guard self.history.lacksEnd, !self.isUnfinished else { return nil }
        return Undecided(.incompleteHistory, "The end of the history is missing.")
    }
}
