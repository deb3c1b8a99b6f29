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
        let starts = won.map { $0.time.lowerBound..<$0.time.lowerBound + 1 }
        let excused = starts.filter { course.excusedTimes.contains(time: $0.lowerBound) }
        let claims = elections.map(\.interimClaims).reduce(0, +)
        let terms = course.changesOfTerm
        let reasons =
            course.circumstances.reasons(
                during: course.excusedTimes.filter { !excused.parts(of: $0).isEmpty }
            )
            + (claims > 0 ? [UnknownReason.possibleLeader.clause] : [])
            + (terms > elections.count
                ? ["the responses have terms whose leaders no poll saw"] : [])
            + (won.count < elections.count ? [UnknownReason.endNotSeen.clause] : [])
        let listed = won.prefix(Self.listedMax).map {
            "\($0.newLeader ?? "") at \(course.clock.moment($0.time.upperBound))"
        }
        let more = won.count > listed.count ? ", and others" : ""
        return Figure(
            noun: "The number of elections",
            bounds: Bounds(
                least: Int64(won.count - excused.count),
                most: Int64(max(terms, elections.count + claims)),
                reasons: reasons
            ),
            observed: .count(won.count),
            evidence: [Evidence(won.count + 1, "leader")],
            excess: (
                "The cluster held too many elections.",
                "The new leaders were \(listed.joined(separator: ", "))\(more)."
            )
        ).result(under: self.expected)
    }
}
