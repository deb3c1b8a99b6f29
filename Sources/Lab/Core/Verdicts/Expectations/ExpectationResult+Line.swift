import Histories
package import Results
import Timelines

extension ExpectationResult {
    /// The facts of a run that limit the claim of a check.
    package struct Scope: Sendable {
        var allowsStaleReads = false
        var hasRestore = false
        var hasLostQuorum = false
        var hasLostWrites = false
        var isOfSystem = false

        var read: String { self.allowsStaleReads ? "linearizable read" : "read" }
        var rollback: String { self.hasRestore ? ", apart from the rollback by a restore" : "" }
        var quorum: String { self.hasLostQuorum ? " while a quorum existed" : "" }

        package init() {}

        init(of analysis: RunAnalysis, against expectations: Expectations, hasLostWrites: Bool) {
            self.hasLostWrites = hasLostWrites
            self.isOfSystem = !analysis.history.hasEtcdAPI
            self.allowsStaleReads = expectations.serializableReadsMayBeStale
            self.hasRestore = !analysis.timeline.restores.isEmpty
            self.hasLostQuorum =
                (analysis.vacancies + analysis.furtherServices.flatMap(\.possibleVacancies))
                .contains {
                    $0.withoutQuorum > 0
                }
                || analysis.writes.outages.contains { $0.withoutQuorum > 0 }
        }
    }

    /// Its line on a terminal: a mark and a sentence.
    package func line(_ scope: Scope = Scope()) -> String {
        RunResult.Check(self, scope: scope).line
    }

    fileprivate func text(_ scope: Scope) -> String {
        let noun = self.name.subject
        guard self.isApplicable else {
            return "\(self.subjectPrefix)\(noun): not checked, \(self.observed)."
        }
        let isStated = self.statesFigure || self.sentence.isEmpty
        let hasFigure = self.expected != .yes && self.observed.isFigure && !isStated
        let figure =
            hasFigure ? " Expected \(self.expected), observed \(self.observed.phrase)." : ""
        switch self.status {
        case .holds:
            let evidence = self.evidence.isEmpty ? "" : " (\(self.evidence))"
            return "\(self.subjectPrefix)\(self.name.claim(self, scope))\(evidence)."
        case .violated: return "\(self.statement)\(figure)"
        case .inconclusive: return "\(noun): undecided. \(self.statement)\(figure)"
        }
    }
}

extension RunResult.Check {
    package init(_ result: ExpectationResult, scope: ExpectationResult.Scope = .init()) {
        self.init(name: result.name.description, status: result.status)
        self.service = result.subject
        self.isApplicable = result.isApplicable
        self.expected = result.expected.description
        self.observed = result.observed.phrase
        self.value = result.observed.description
        self.evidence = result.evidence
        self.text = result.text(scope)
        self.statement = result.status == .holds ? result.sentence : result.statement
        self.detail = result.detail
    }
}
