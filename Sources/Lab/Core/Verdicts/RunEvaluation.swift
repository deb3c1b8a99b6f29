package import Checkers
import Faults
package import Histories
package import Timelines

/// The combined result of all checks of a run.
///
/// `tern run`, `check`, `report` and `sim` all get their verdict from it. The verdict is a pure function of
/// the history, which includes the faults, and of the expectations.
///
/// 1. `RunAnalysis` turns the history into faults, leaders, elections and outages.
/// 2. The `DataModel` checks the operations. For etcd that is `RevisionSweep`, whose `RealTimeRule` detects a stale
///    read. Without revisions, it is `RegisterCheck`, `SetCheck` or `IsolationCheck`. All are in `Core/Checkers`.
/// 3. Each check yields a `CheckResult`: a `Checker` for each expectation, and reviews of crashes, faults and
///    the like. `Findings+Checks.swift` lists them.
/// 4. `Findings` combines them. A violation outweighs a doubt, and a doubt prevents Holds.
/// 5. `result` gives all of it as plain values, which the terminal and the reports render.
package final class RunEvaluation: Sendable {
    /// How hard the checkers try before they leave a question undecided.
    package enum Effort: Sendable {
        case full
        /// Little, for thousands of histories a minute.
        case brief
    }

    package let analysis: RunAnalysis
    package let model: any DataModel
    package let checks: CheckerResults
    /// The cost of each restore, in order of time.
    package let restores: [RestoreOutcome]
    package let findings: Findings
    /// The data model's check of the order of operations.
    package let orderCheck: CheckName
    package let scope: ExpectationResult.Scope
    /// False for an evaluation that was assembled from given results.
    let hasRemarks: Bool
    private let importedSummary: ImportedSummary?

    package var status: RunStatus { self.findings.status }
    package var outcome: CheckOutcome { self.findings.outcome }
    package var results: [ExpectationResult] { self.findings.expectations }
    /// Every reason to doubt the run.
    package var undecided: [Undecided] { self.findings.doubts }

    /// The text and the JSON of the verdict on another tool's history; nil for a run.
    package var imported: ImportedVerdict? {
        self.importedSummary.map { ImportedVerdict(self.outcome, $0, of: self.analysis.history) }
    }

    /// Judges a history.
    ///
    /// - Parameters:
    ///   - history: What was recorded.
    ///   - expectations: What to check it against.
    ///   - model: Its data model; nil for the built-in one of its operations.
    ///   - known: What is known about the run and does not follow from its history.
    ///   - unknown: Further time that may not count against the system.
    ///   - effort: How hard the checkers try.
    package init(
        of history: History,
        against expectations: Expectations,
        model: (any DataModel)? = nil,
        known: CheckOutcome = CheckOutcome(),
        unknown: [UnknownTime] = [],
        effort: Effort = .full
    ) {
        let analysis = RunAnalysis(of: history, unknown: unknown)
        let model = model ?? history.model
        var data = model.check(analysis, against: expectations, effort: effort)
        data.results.sweep.verdict = data.results.sweep.verdict.explained(in: analysis)
        data.results.order = data.results.order.explained(in: analysis)
        self.analysis = analysis
        self.model = model
        self.checks = data.results
        self.restores = data.restores
        self.findings = Findings(
            of: analysis,
            against: expectations,
            model: model,
            data: data,
            known: known
        )
        self.orderCheck = data.name
        self.scope = ExpectationResult.Scope(
            of: analysis,
            against: expectations,
            hasLostWrites: data.results.lostWrites?.isEmpty == false
        )
        self.hasRemarks = true
        self.importedSummary = data.importedSummary
    }

    /// Assembles an evaluation from given results, without running a checker.
    package init(
        analysis: RunAnalysis,
        outcome: CheckOutcome,
        results: [ExpectationResult] = [],
        checks: CheckerResults = CheckerResults(),
        restores: [RestoreOutcome] = []
    ) {
        let expectations = results.enumerated().map {
            CheckResult($1, position: $0, doubt: $1.doubt)
        }
        self.analysis = analysis
        self.model = analysis.history.model
        self.checks = checks
        self.restores = restores
        self.findings = Findings(
            numbering: analysis.probeChecks + [CheckResult(.nothingKnown, outcome)] + expectations
        )
        self.orderCheck = .linearizable
        self.scope = ExpectationResult.Scope()
        self.hasRemarks = false
        self.importedSummary = nil
    }

    /// The same run with other results of its checks.
    package init(_ other: RunEvaluation, findings: Findings) {
        self.analysis = other.analysis
        self.model = other.model
        self.checks = other.checks
        self.restores = other.restores
        self.findings = findings
        self.orderCheck = other.orderCheck
        self.scope = other.scope
        self.hasRemarks = other.hasRemarks
        self.importedSummary = other.importedSummary
    }
}

extension Verdict {
    /// Adds whether the member at fault was partitioned.
    fileprivate func explained(in analysis: RunAnalysis) -> Verdict {
        guard case .invalid(var violation) = self, let (id, predicate) = violation.response else {
            return self
        }
        let answer = analysis.history.operations[id]
        let member = analysis.history.members[Int(answer.member)]
        let isCutOff = [answer.call, answer.ret].contains {
            analysis.states.state(at: min($0, analysis.duration)).cluster
                .isCutOff(member)
        }
        if isCutOff { violation.sentence = "\(member), while partitioned, \(predicate)." }
        return .invalid(violation)
    }
}
