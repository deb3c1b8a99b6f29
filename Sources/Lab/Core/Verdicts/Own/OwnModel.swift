import Checkers
import Histories
import LabEvents
import TerminalText
import Timelines

/// The user's own workload, whose checker has left its findings in the history.
///
/// Its registers are only those of the optional canary, and nothing checks them.
struct OwnModel: ValueModel {
    let verbs = Verb.ofOwnWorkloads
    let writeVerb = Verb.write
    let readVerb = Verb.read
    let keepsEveryWrite = false

    func check(
        _ analysis: RunAnalysis,
        against _: Expectations,
        effort _: RunEvaluation.Effort
    ) -> DataCheck {
        let history = analysis.history
        let properties = history.events(of: PropertyEvent.self).map(\.event)
        let finals = FinalAnswers(of: analysis)
        let claims = properties.filter { $0.finding == .violated }
        var outcome = CheckOutcome()
        var results: [ExpectationResult] = []
        // A checker that lacks the final answers may fail for that reason.
        let obstacle =
            finals.missing ?? Self.failure(in: history) ?? (claims.isEmpty ? nil : finals.lost)
        if var obstacle {
            if let claim = claims.first {
                obstacle.sentence +=
                    " The checker's claim on \(claim.quotedName) does not count\(claim.quote)"
            }
            outcome.undecided = [obstacle]
            results = [.undecided(obstacle).named(.checker)]
        } else {
            outcome.violations = claims.map { $0.violation(in: history) }
            outcome.undecided = properties.filter { $0.finding == .undecided }.map(\.doubt)
            results = properties.map { $0.result(in: history) }
            // A checker confirms anything about requests that the system never served.
            if claims.isEmpty, let failure = LoadTally(of: history).failedAction(in: history) {
                results.append(.undecided(failure).named(.checker))
            }
        }
        var check = DataCheck(results: CheckerResults(order: outcome.verdict, of: history))
        check.results.furtherViolations = Array(outcome.violations.dropFirst())
        check.results.violationsDespiteStaleReads = outcome.violations
        check.results.undecided = outcome.undecided
        check.properties = results
        return check
    }

    private static func failure(in history: History) -> Undecided? {
        guard let end = history.events(of: CheckerEvent.self).last?.event else {
            return Undecided(
                .checker,
                "No checker has judged this history; name one with tern check --checker."
            )
        }
        if let failure = end.failure {
            return Undecided(.checker, "The checker \(failure.escapingControls)".asSentence)
        }
        guard history.events(of: PropertyEvent.self).isEmpty else { return nil }
        return Undecided(.checker, "The checker printed no result, so it has checked nothing.")
    }
}

extension CheckName {
    /// The result of the user's checker as a whole, if none of its properties has one.
    static let checker = Self("checker", "The properties", "The checker's properties hold")
}

extension PropertyEvent {
    /// Its name among the checks, the violations and the symptoms, which no built-in one has.
    private var key: String { "checker:\(self.name.escapingControls)" }

    var quotedName: String { "\"\(self.name.escapingControls)\"" }

    /// The end of a sentence about it.
    fileprivate var quote: String {
        self.text.isEmpty ? "." : ": \(self.text.escapingControls)".asSentence
    }

    fileprivate var doubt: Undecided {
        Undecided(.checker, "The checker could not decide \(self.quotedName)\(self.quote)")
    }

    fileprivate func violation(in history: History) -> Violation {
        var details: [String] = []
        if self.count > 1 {
            details.append(
                "The checker found \(Figures.count(self.count)) violations of \(self.quotedName); this is its first."
            )
        }
        if self.cited > self.witness.count {
            details.append(
                "The witness has \(self.witness.count) of the \(Figures.count(self.cited)) operations that it cites."
            )
        }
        var violation = Violation(
            name: self.key,
            sentence: "The checker says that \(self.quotedName) is violated\(self.quote)",
            detail: details.joined(separator: " "),
            witness: self.witness.filter(history.operations.indices.contains)
        )
        violation.feature = .claim
        violation.everydayName = "violation of \(self.quotedName)"
        return violation
    }

    fileprivate func result(in history: History) -> ExpectationResult {
        let result: ExpectationResult
        switch self.finding {
        case .checked: result = .met([Evidence(self.count, "check")])
        case .undecided: result = .undecided(self.doubt)
        case .violated: result = .violated(self.violation(in: history))
        }
        return result.named(
            CheckName(
                self.key,
                "The property \(self.quotedName)",
                "The checker says that \(self.quotedName) holds"
            )
        )
    }
}

extension String {
    var asSentence: String {
        [".", "!", "?", "…"].contains(self.last) ? self : "\(self)."
    }
}
