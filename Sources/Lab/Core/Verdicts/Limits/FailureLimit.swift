import Histories
import LabEvents
import Timelines

/// A limit on the share of the load's requests that fail or time out.
package struct FailureLimit: Checker, Sendable, Hashable, CustomStringConvertible {
    /// As it was written, such as `2.5%`.
    package let description: String
    let partsPerMillion: Int64

    /// Nil unless the text is a percentage from 0% to 100%.
    package init?(_ text: String) {
        guard text.last == "%", let percent = Double(text.dropLast()), (0...100).contains(percent)
        else { return nil }
        self.description = text
        self.partsPerMillion = Int64((percent * 10_000).rounded())
    }

    var name: CheckName { .failedRequests }
    var expected: ExpectationResult.Limit { .share(self) }

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        let total = analysis.failedRequests.total
        let evidence = [
            Evidence(
                total.requests,
                "request",
                ifNone: "The load completed no request, so failures cannot be counted."
            ),
            Evidence(total.failed, "failure"),
        ]
        let members = analysis.failedRequests.members.filter {
            $0.value.failed > 0 && !$0.key.isEmpty
        }
        .sorted { $0.key < $1.key }.map { ", \($0.value.text) at \($0.key)" }
        return Figure(
            noun: "The share of failed requests",
            bounds: self.bounds(of: total, in: analysis),
            observed: .share(total),
            evidence: evidence,
            excess: (
                "Too many requests failed or timed out.",
                "The share was \(total.text) in all\(members.joined()). The limit is \(self)."
            )
        ).result(under: self.expected)
    }

    /// The lower bound leaves out the failures that may be the lab's, and the upper one adds untested time.
    private func bounds(of total: RequestCount, in analysis: RunAnalysis) -> Bounds {
        func partsPerMillion(_ share: Double) -> Int64 {
            Int64((min(1, max(0, share)) * 1e6 - 1e-6).rounded(.up))
        }
        let lost = total.requests > 0 ? self.shareOfLostTime(in: analysis) : 0
        let excuses =
            analysis.excusedRequests.failed > 0
            ? analysis.circumstances.reasons(during: analysis.excusedTimes) : []
        let bounds = Bounds(
            least: partsPerMillion(total.share(excusing: analysis.excusedRequests)),
            most: partsPerMillion(total.share + lost),
            reasons: (lost > 0 ? ["the load ended before a step did"] : []) + excuses
        )
        if analysis.isUnfinished { return bounds.lowered(because: .unfinishedLoad) }
        return total.isUnknown ? bounds.lowered(because: .lateLab) : bounds
    }

    /// The time of steps after the end of the load, as a share of the load.
    private func shareOfLostTime(in analysis: RunAnalysis) -> Double {
        let shortened = ShortenedStep.all(in: analysis)
        guard !shortened.isEmpty,
            let end = analysis.history.events(of: LoadEndEvent.self).last?.time
        else { return 0 }
        let load = end - (analysis.timeline.start(of: .load) ?? 0)
        return shortened.map { Double($0.lostTime) }.reduce(0, +) / Double(max(1, load))
    }
}
