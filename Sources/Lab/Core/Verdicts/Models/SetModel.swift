import Checkers
import Histories
import TerminalText
import Timelines

/// Sets that only grow.
struct SetModel: ValueModel {
    let verbs = Verb.ofSets
    let writeVerb = Verb.add
    let readVerb = Verb.list
    let keepsEveryWrite = true

    func check(
        _ analysis: RunAnalysis,
        against expectations: Expectations,
        effort _: RunEvaluation.Effort
    ) -> DataCheck {
        // Another tool's history marks no read as final.
        let census = analysis.history.imported == nil ? nil : ElementCensus(of: analysis.history)
        let final: any LostElements =
            census ?? RunLosses(of: analysis)
        let sets = SetCheck(of: analysis.history, lost: Set(final.lost))
        let allowsDuplicates = expectations.allowDuplicates ?? !expectations.linearizable
        let violations = sets.violations(
            allowingStaleReads: false,
            allowingDuplicates: allowsDuplicates
        )
        let verdict = CheckOutcome(violations: violations).verdict
        var results = CheckerResults(order: verdict, finalElements: final, of: analysis.history)
        results.furtherViolations = Array(violations.dropFirst())
        results.violationsDespiteStaleReads = sets.violations(
            allowingStaleReads: true,
            allowingDuplicates: allowsDuplicates
        )
        var check = DataCheck(
            results: results,
            name: .set,
            observed: .elements(
                stale: sets.stale,
                unexpected: sets.unexpected,
                duplicated: sets.duplicated
            )
        )
        check.importedSummary = census.map {
            ImportedSummary(sets, $0, isLinearizable: expectations.linearizable)
        }
        if allowsDuplicates, let duplicate = sets.duplicate {
            check.remarks.append(
                "The sets had \(Figures.quantity(sets.duplicated, "duplicated element")), which the expectations allow: \(duplicate.detail)"
            )
        }
        return check
    }
}

extension CheckName {
    package static let set = Self(
        "set",
        "Sets"
    ) { _, scope in
        "No read of a set was stale or had an unexpected element"
            + (scope.hasLostWrites ? ", apart from the lost writes" : "")
    }
}
