/// A limit on the share of the load's requests that fail or time out.
package struct FailureLimit: Sendable, Hashable, CustomStringConvertible {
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

    func result(of failures: FailedRequests) -> ExpectationResult {
        let total = failures.total
        var result = ExpectationResult(
            name: "failedRequests",
            expected: "at most \(self)",
            observed: total.text,
            status: .holds,
            evidence:
                "\(Figures.count(total.failed)) of \(Figures.quantity(total.requests, "request"))"
        )
        if total.requests == 0 {
            return result.undecided("The load completed no request, so failures cannot be counted.")
        }
        guard total.failed * 1_000_000 > self.partsPerMillion * total.requests else {
            return result
        }
        let members = failures.members.filter { $0.value.failed > 0 && !$0.key.isEmpty }
            .sorted { $0.key < $1.key }.map { ", \($0.value.text) at \($0.key)" }
        result.status = .violated
        result.sentence = "Too many requests failed or timed out."
        result.detail =
            "The share was \(total.text) in all\(members.joined()). The limit is \(self)."
        return result
    }
}
