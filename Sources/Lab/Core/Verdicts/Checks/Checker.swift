import Checkers
import Faults
import Histories

/// The check of one expectation.
protocol Checker {
    /// The key in an experiment file, such as `lostAcks`.
    var name: String { get }
    /// The expected value, as text.
    var expected: String { get }
    /// The feature of the store without which it does not apply.
    var feature: StoreFeature? { get }
    func check(_ course: RunCourse) -> CheckResult
}

enum CheckResult {
    /// Nothing is wrong. The expectation is met only if no count that it needs is zero.
    case met([Evidence], observed: String = "yes", note: String = "")
    case violated(String, witness: String, observed: String = "no", evidence: [Evidence] = [])
    case undecided(
        String,
        detail: String = "",
        observed: String = "undecided",
        evidence: [Evidence] = []
    )
    /// The run has nothing to check, for this reason.
    case notApplicable(String)

    var isViolation: Bool { if case .violated = self { true } else { false } }

    /// Turns a violation into an undecided result if there is a reason to doubt it.
    func doubted(_ reason: String?) -> CheckResult {
        guard let reason,
            case .violated(let sentence, let witness, let observed, let evidence) = self
        else { return self }
        return .undecided(
            "\(sentence) \(reason)",
            detail: witness,
            observed: observed,
            evidence: evidence
        )
    }

    /// The result of a verdict that is not valid.
    init?(_ verdict: Verdict) {
        switch verdict {
        case .valid: return nil
        case .invalid(let violation):
            self = .violated(violation.sentence, witness: violation.detail)
        case .unknown(let undecided): self = .undecided(undecided.sentence)
        }
    }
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
    fileprivate var text: String { self.map(\.text).joined(separator: ", ") }
}

extension Checker {
    var expected: String { "yes" }
    var feature: StoreFeature? { nil }

    func result(of course: RunCourse) -> ExpectationResult {
        self.check(course).result(named: self.name, expected: self.expected)
    }
}

extension CheckResult {
    /// The only way to a met expectation.
    func result(named name: String, expected: String) -> ExpectationResult {
        var result = ExpectationResult(
            name: name,
            expected: expected,
            observed: "",
            status: .inconclusive
        )
        switch self {
        case .met(let evidence, let observed, let note):
            result.evidence = evidence.text
            let lack = evidence.first { $0.count == 0 && $0.ifNone != nil }?.ifNone
            if lack == nil, evidence.contains(where: { $0.count > 0 }) {
                (result.status, result.observed, result.sentence) = (.holds, observed, note)
            } else {
                result.observed = "undecided"
                result.sentence = lack ?? "The run has no evidence for \(name)."
            }
        case .violated(let sentence, let witness, let observed, let evidence):
            result.evidence = evidence.text
            result.status = .violated
            (result.observed, result.sentence, result.detail) = (observed, sentence, witness)
        case .undecided(let sentence, let detail, let observed, let evidence):
            result.evidence = evidence.text
            (result.observed, result.sentence, result.detail) = (observed, sentence, detail)
        case .notApplicable(let reason):
            (result.status, result.isApplicable, result.observed) = (.holds, false, reason)
        }
        return result
    }
}
