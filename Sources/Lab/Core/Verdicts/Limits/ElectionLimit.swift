import Faults
import Histories
import LabEvents
import Timelines

/// A limit on the number of elections during the load.
struct ElectionLimit: Checker {
    /// The most elections that the witness lists.
    private static let listedMax = 5

    let name = CheckName.elections
    let limit: Int
    let limited: LimitedService

    var service: String? { self.limited.name }
    var feature: StoreFeature? { self.limited.feature }
    var expected: ExpectationResult.Limit { .count(self.limit) }

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        let leader = self.limited.leader
        guard leader.isObserved else {
            return .undecided(
                "No leader was observed, so elections cannot be counted.",
                observed: .unknown
            )
        }
        let elections = leader.elections
        let won = elections.filter(\.isClosed)
        let losses = won.map { $0.time.lowerBound..<$0.time.lowerBound + 1 }
        let excusedTimes = analysis.excusedTimes.filter { !losses.parts(of: $0).isEmpty }
        let own = won.filter { !excusedTimes.contains(time: $0.time.lowerBound) }
        // Without terms, a leader that is never seen to lose its role may have kept it.
        let proved = own.count { election in
            let hasTerms = leader.isFirst ? analysis.history.subject.hasTerms : election.term != nil
            return hasTerms || election.oldLeader != election.newLeader || election.bounds.least > 0
        }
        let claims = leader.interimClaims
        // Only the first service answers requests.
        let terms = leader.isFirst ? analysis.changesOfTerm : 0
        var reasons = analysis.circumstances.reasons(during: excusedTimes)
        if claims > 0 || proved < own.count { reasons.append(UnknownReason.possibleLeader.clause) }
        if terms > elections.count {
            reasons.append("the responses have terms whose leaders no poll saw")
        }
        if won.count < elections.count { reasons.append(UnknownReason.endNotSeen.clause) }
        let listed = won.prefix(Self.listedMax).map {
            "\($0.newLeader ?? "") at \(analysis.clock.moment($0.time.upperBound))"
        }
        let more = won.count > listed.count ? ", and others" : ""
        let most = max(terms, elections.count + claims)
        return Figure(
            noun: "The number of elections",
            bounds: Bounds(
                least: Int64(proved),
                most: Int64(most),
                reasons: reasons
            ),
            observed: most > won.count ? .countRange(from: won.count, to: most) : .count(won.count),
            evidence: [Evidence(won.count + 1, "leader")],
            excess: (
                "\(self.limited.holder) held too many elections.",
                "New leaders: \(listed.joined(separator: ", "))\(more)."
            )
        ).result(under: self.expected)
    }
}
