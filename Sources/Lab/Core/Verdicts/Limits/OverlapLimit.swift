import Histories
import Timelines

/// Limits the time for which two members of one service claim to lead.
struct OverlapLimit: Checker {
    let name = CheckName.leaderOverlap
    let limit: Int64

    var expected: ExpectationResult.Limit { .time(self.limit) }

    func check(_ course: RunCourse) -> ExpectationResult {
        let evidence = [
            Evidence(
                course.claims.all.count,
                "claim",
                ifNone: "No member was seen to claim the leader's role."
            )
        ]
        let all = course.claims.overlapBounds
        guard let surest = all.max(by: { $0.least < $1.least }),
            let widest = all.max(by: { $0.most < $1.most })
        else { return .met(evidence, observed: .nothing) }
        if surest.least > self.limit {
            return .violated(
                "Two members claimed to lead for longer than the limit.",
                witness: surest.sentence(on: course.clock),
                observed: .preciseTime(surest.least, isLowerBound: true),
                evidence: evidence
            )
        }
        let observed = ExpectationResult.Observation.timeRange(from: surest.least, to: widest.most)
        guard widest.most > self.limit else { return .met(evidence, observed: observed) }
        return .undecided(widest.doubt(on: course.clock), observed: observed, evidence: evidence)
    }
}
