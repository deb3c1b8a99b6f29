import Faults
import Histories
import TerminalText
import Timelines

/// The check of one expectation.
protocol Checker {
    var name: CheckName { get }
    /// The service that it applies to; nil unless a run checks several.
    var service: String? { get }
    var expected: ExpectationResult.Limit { get }
    /// The feature of the store without which it does not apply.
    var feature: StoreFeature? { get }
    func check(_ analysis: RunAnalysis) -> ExpectationResult
}

/// The number of things of one kind that a check has examined.
struct Evidence {
    let count: Int
    let text: String
    /// The reason for an Inconclusive verdict if the count is zero; nil if it may be zero.
    let ifNone: String?

    init(_ count: Int, _ noun: String, plural: String? = nil, ifNone: String? = nil) {
        self.count = count
        self.text = "\(Figures.count(count)) \(count == 1 ? noun : plural ?? noun + "s")"
        self.ifNone = ifNone
    }
}

extension [Evidence] {
    var text: String { self.map(\.text).joined(separator: ", ") }
}

extension Checker {
    var expected: ExpectationResult.Limit { .yes }
    var service: String? { nil }
    var feature: StoreFeature? { nil }

    func result(of analysis: RunAnalysis) -> ExpectationResult {
        var result = self.check(analysis).named(self.name, expected: self.expected)
        result.subject = self.service
        return result
    }
}
