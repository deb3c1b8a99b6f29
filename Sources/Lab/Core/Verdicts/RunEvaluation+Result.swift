import Checkers
import Faults
import Histories
import LabEvents
package import Results
import Timelines

extension RunEvaluation {
    /// The verdict and its evidence as plain values.
    package var result: RunResult {
        let (violations, doubts) = (self.outcome.violations, self.undecided)
        let failedProbes = self.findings[.probesPassed]?.doubtPositions ?? []
        let words = VerdictText(history: self.analysis.history, checks: self.checks)
        let reasons = self.reasons
        var result = RunResult(status: self.status, headline: reasons[0])
        result.summary = Array(reasons.dropFirst())
        result.checks = self.findings.checks.compactMap { found in
            guard let expectation = found.expectation else { return nil }
            var check = RunResult.Check(expectation, scope: self.scope)
            (check.violation, check.doubt) = found.stated
            return check
        }
        result.violations = violations.map { .init($0, witnessLines: words.evidence(of: $0)) }
        result.doubts = doubts.enumerated().map { .init($1, isOfProbe: failedProbes.contains($0)) }
        result.explanations = self.explanations.map(self.explanation)
        result.remarks = self.remarksWithKinds
        result.caveats = self.caveats.map(\.sentence)
        result.restores = self.restores.isEmpty ? nil : self.restores.summary
        result.faults = self.analysis.faults.map(Self.probes)
        result.times = RunTimes(of: self)
        return result
    }

    private func explanation(_ story: ViolationStory) -> RunResult.Explanation {
        let clock = self.analysis.clock
        var explanation = RunResult.Explanation(violation: story.violation, title: story.title)
        explanation.moments = story.moments.map {
            .init(time: $0.time, timeText: clock.moment($0.time), text: $0.text)
        }
        explanation.notes = story.notes
        explanation.isComplete = story.isComplete
        explanation.focus = max(0, story.focus - clock.origin)
        return explanation
    }

    private static func probes(of fault: FaultRecord) -> RunResult.ProbedFault {
        typealias Probe = RunResult.ProbedFault.Probe
        let probes = fault.probes.map {
            Probe(
                name: "\($0.phase.rawValue): \($0.name)",
                outcome: !$0.passed ? .failed : $0.couldObserve ? .passed : .skipped,
                detail: $0.detail
            )
        }
        let whole = Probe(
            name: nil,
            outcome: fault.complaint == nil ? .passed : .failed,
            detail: fault.complaint ?? ""
        )
        return .init(id: fault.id, title: fault.title, probes: probes.isEmpty ? [whole] : probes)
    }
}
