import Faults
import Histories
import LabEvents
import Timelines

/// A limit on the number of elections during the load.
struct ElectionLimit: Checker {
    /// The most elections that the witness lists.
    private static let listedMax = 5

    let name = CheckName.elections
    let feature: StoreFeature? = .leader
    let limit: Int

    var expected: ExpectationResult.Limit { .count(self.limit) }

    func check(_ course: RunCourse) -> ExpectationResult {
        guard course.hasObservedLeader else {
            return .undecided(
                "No leader was observed, so elections cannot be counted.",
                observed: .unknown
            )
        }
        let elections = course.elections
        let won = elections.filter(\.isClosed)
        let losses = won.map { $0.time.lowerBound..<$0.time.lowerBound + 1 }
        let excusedTimes = course.excusedTimes.filter { !losses.parts(of: $0).isEmpty }
        let own = won.filter { !excusedTimes.contains(time: $0.time.lowerBound) }
        // Without terms, a leader that is never seen to lose its role may have kept it.
        let proved = own.count { election in
            let known = election.lowerEnd ?? election.length - election.error
            let mayHaveStayed = election.oldLeader == election.newLeader && known <= 0
            return course.history.subject.hasTerms || !mayHaveStayed
        }
        let claims = course.leader.vacancies.map(\.interimClaims).reduce(0, +)
        let terms = course.changesOfTerm
        var reasons = course.circumstances.reasons(during: excusedTimes)
        if claims > 0 || proved < own.count { reasons.append(UnknownReason.possibleLeader.clause) }
        if terms > elections.count {
            reasons.append("the responses have terms whose leaders no poll saw")
        }
        if won.count < elections.count { reasons.append(UnknownReason.endNotSeen.clause) }
        let listed = won.prefix(Self.listedMax).map {
            "\($0.newLeader ?? "") at \(course.clock.moment($0.time.upperBound))"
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
                "The cluster held too many elections.",
                "New leaders: \(listed.joined(separator: ", "))\(more)."
            )
        ).result(under: self.expected)
    }
}
