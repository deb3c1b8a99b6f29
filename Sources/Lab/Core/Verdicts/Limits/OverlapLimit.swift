import Histories
import Timelines

/// Limits the time for which two members of one service claim to lead.
struct OverlapLimit: Checker {
    let name = CheckName.leaderOverlap
    let limit: Int64

    var expected: ExpectationResult.Limit { .time(self.limit) }

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        let evidence = [
            Evidence(
                analysis.claims.all.count,
                "claim",
                ifNone: "No member was seen to claim the leader's role."
            )
        ]
        let all = analysis.claims.overlapBounds.map {
            (overlap: $0, bounds: self.bounds(of: $0, analysis))
        }
        guard let surest = all.max(by: { $0.bounds.least < $1.bounds.least })?.overlap,
            let widest = all.max(by: { $0.overlap.most < $1.overlap.most })?.overlap
        else { return .met(evidence, observed: .nothing) }
        let members = widest.members.joined(separator: " and ")
        return Figure(
            noun: "The longest overlap of leaders",
            bounds: all.map(\.bounds).maximum,
            evidence: evidence,
            excess: (
                "Two members claimed to lead for longer than the limit.",
                surest.proved?.sentence(on: analysis.clock) ?? ""
            ),
            widest:
                "\(members) may both have claimed to lead from \(analysis.clock.moment(widest.time.lowerBound))."
        ).result(under: self.expected)
    }

    /// The proved part counts only as far as the lab did not disturb the members.
    private func bounds(of overlap: OverlapBounds, _ analysis: RunAnalysis) -> Bounds {
        let polls =
            overlap.isWidenedByFailedPoll
            ? "polls of a role failed" : "the polls are too far apart to tell"
        let start = overlap.proved?.time.lowerBound ?? 0
        let proved = analysis.circumstances.timeline(
            of: start..<start + overlap.least,
            needsQuorum: false
        ).bounds
        return Bounds(least: proved.least, most: overlap.most, reasons: proved.reasons + [polls])
    }
}
