import Checkers
package import Histories

/// The result of one expectation: its claim, its subject, what it examined and what it could not.
package struct ExpectationResult: Sendable, Hashable {
    package var name: CheckName
    /// The service that it applies to; nil unless a run checks several.
    package var subject: String?
    package var expected: Limit
    package var observed: Observation
    package var status: RunStatus
    /// The reason in one plain sentence; may be empty when it holds.
    package var sentence: String
    /// The same with names, values and times; empty when the sentence says it all.
    package var detail: String
    /// The counts that the result rests on, such as `38 watches, 9,114 events`.
    package var evidence: String
    /// False if the run has nothing that the check applies to.
    ///
    /// The status is then `holds`, but the expectation is not counted as met.
    package var isApplicable = true
    /// The violation that it states; an exceeded limit has none.
    package var violation: Violation?
    /// The doubt that it states, if another check has the same.
    private var sharedDoubt: Undecided?
    /// Whether `sentence` has the observed value already.
    var statesFigure = false

    package init(
        name: CheckName = CheckName(key: ""),
        expected: Limit = .yes,
        observed: Observation,
        status: RunStatus,
        sentence: String = "",
        detail: String = "",
        evidence: String = ""
    ) {
        self.name = name
        self.expected = expected
        self.observed = observed
        self.status = status
        self.sentence = sentence
        self.detail = detail
        self.evidence = evidence
    }

    /// What it could not examine or decide; nil unless it is undecided.
    package var doubt: Undecided? {
        guard self.status == .inconclusive else { return nil }
        return self.sharedDoubt ?? Undecided(.expectation, self.statement)
    }

    /// Why it ended as it did: its own sentence, or one made of its parts.
    package var statement: String {
        let parts = "\(self.name): expected \(self.expected), observed \(self.observed)."
        return self.subjectPrefix + (self.sentence.isEmpty ? parts : self.sentence)
    }

    /// The statement and its detail.
    package var explanation: String {
        [self.statement, self.detail].filter { !$0.isEmpty }.joined(separator: " ")
    }

    var subjectPrefix: String { self.subject.map { "Service \($0): " } ?? "" }
}

/// A checker makes its result with one of these, and `named` completes it.
extension ExpectationResult {
    /// The only way to a met expectation; the result is undecided if a count that it needs is zero.
    static func met(_ evidence: [Evidence], observed: Observation = .yes, note: String = "") -> Self
    {
        let lack = evidence.first { $0.count == 0 && $0.ifNone != nil }?.ifNone
        guard lack == nil, evidence.contains(where: { $0.count > 0 }) else {
            return .undecided(lack ?? "", evidence: evidence)
        }
        return Self(observed: observed, status: .holds, sentence: note, evidence: evidence.text)
    }

    static func violated(
        _ sentence: String,
        witness: String,
        observed: Observation = .no,
        evidence: [Evidence] = []
    ) -> Self {
        Self(
            observed: observed,
            status: .violated,
            sentence: sentence,
            detail: witness,
            evidence: evidence.text
        )
    }

    /// A result that states a violation of the run.
    static func violated(
        _ violation: Violation,
        observed: Observation = .no,
        evidence: [Evidence] = []
    ) -> Self {
        var result = Self.violated(
            violation.sentence,
            witness: violation.detail,
            observed: observed,
            evidence: evidence
        )
        result.violation = violation
        return result
    }

    /// A result that states a doubt with a reason of its own, or one that another check has too.
    static func undecided(_ doubt: Undecided, observed: Observation = .undecided) -> Self {
        var result = Self.undecided(doubt.sentence, observed: observed)
        result.sharedDoubt = doubt
        return result
    }

    static func undecided(
        _ sentence: String,
        detail: String = "",
        observed: Observation = .undecided,
        evidence: [Evidence] = []
    ) -> Self {
        Self(
            observed: observed,
            status: .inconclusive,
            sentence: sentence,
            detail: detail,
            evidence: evidence.text
        )
    }

    static func notApplicable(_ reason: String) -> Self {
        var result = Self(observed: .remark(reason), status: .holds)
        result.isApplicable = false
        return result
    }

    /// The result of a verdict that is not valid.
    init?(_ verdict: Verdict) {
        switch verdict {
        case .valid: return nil
        case .invalid(let violation): self = .violated(violation)
        case .unknown(let undecided): self = .undecided(undecided)
        }
    }

    func statingFigure() -> Self {
        var result = self
        result.statesFigure = true
        return result
    }

    func named(_ name: CheckName, expected: Limit = .yes) -> Self {
        var result = self
        result.name = name
        result.expected = expected
        if self.status == .inconclusive, self.sentence.isEmpty {
            result.sentence = "The run has no evidence for the expectation \(name)."
        }
        return result
    }
}
