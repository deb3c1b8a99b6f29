import Histories
import LabEvents
import Timelines

/// A limit on the share of the load's requests that fail or time out.
package struct FailureLimit: Checker, Sendable, Hashable, CustomStringConvertible {
    /// As it was written, such as `2.5%`.
    package let description: String
    private let partsPerMillion: Int

    /// Nil unless the text is a percentage from 0% to 100%.
    package init?(_ text: String) {
        guard text.last == "%", let percent = Double(text.dropLast()), (0...100).contains(percent)
        else { return nil }
        self.description = text
        self.partsPerMillion = Int((percent * 10_000).rounded())
    }

    var name: CheckName { .failedRequests }
    var expected: ExpectationResult.Limit { .share(self) }

    func check(_ course: RunCourse) -> ExpectationResult {
        let total = course.failedRequests.total
        let evidence = [
            Evidence(
                total.requests,
                "request",
                ifNone: "The load completed no request, so failures cannot be counted."
            ),
            Evidence(total.failed, "failure"),
        ]
        let limit = Double(self.partsPerMillion) / 1e6
        guard total.share > limit else {
            let worstShare = min(1, total.share + self.shareOfLostTime(in: course))
            guard worstShare > limit, total.requests > 0 else {
                return .met(evidence, observed: .share(total))
            }
            return .undecided(
                "More requests might have failed, had the load lasted until the end of every step; raise the duration.",
                observed: .share(total),
                evidence: evidence
            )
        }
        let members = course.failedRequests.members.filter {
            $0.value.failed > 0 && !$0.key.isEmpty
        }
        .sorted { $0.key < $1.key }.map { ", \($0.value.text) at \($0.key)" }
        let violation = ExpectationResult.violated(
            "Too many requests failed or timed out.",
            witness: "The share was \(total.text) in all\(members.joined()). The limit is \(self).",
            observed: .share(total),
            evidence: evidence
        )
        guard total.share(excusing: course.requestsInStartDelays) > limit else {
            return violation.doubted(
                "The lab may have kept a member down longer, to read or copy its files."
            )
        }
        return violation.doubted(course.harnessDoubt())
    }

    /// The time of steps after the end of the load, as a share of the load.
    private func shareOfLostTime(in course: RunCourse) -> Double {
        let shortened = ShortenedStep.all(in: course)
        guard !shortened.isEmpty, let end = course.history.events(of: LoadEndEvent.self).last?.time
        else { return 0 }
        let load = end - (course.timeline.start(of: .load) ?? 0)
        return shortened.map { Double($0.lostTime) }.reduce(0, +) / Double(max(1, load))
    }
}
