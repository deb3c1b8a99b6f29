package import Histories

/// Checks registers without revisions for linearizability, each key by itself and with its own budget.
package struct RegisterCheck: Sendable {
    package private(set) var verdict = Verdict.valid
    /// The operations that can have influenced a result.
    let values: ValueHistory
    /// The key that decided a verdict other than valid, with the result of its search.
    private(set) var failure: (key: Symbol, result: RegisterSearch.Result)?

    private let history: History

    package init(of history: History, search: LinearizabilitySearch = LinearizabilitySearch()) {
        self.history = history
        self.values = ValueHistory(of: history)
        let all = search.searches(of: self.values)
        let isCanary = { (key: RegisterSearch) in
            history.operations[key.history.operations[0].source].isCanary
        }
        // The canary's key comes last, because the workload's operations make the clearer witness.
        let groups = [all.filter { !isCanary($0) }, all.filter(isCanary)]
        let failures = groups.compactMap(search.failure)
        guard let first = failures.first(where: \.result.isViolation) ?? failures.first else {
            return
        }
        let key = first.search.key
        self.failure = (key, first.result)
        if let doubt = self.doubt(about: key, first.result) {
            self.verdict = .unknown(doubt)
        } else if let words = self.importedWords {
            self.verdict = .invalid(words.violation(of: first.result.evidence))
        } else {
            self.verdict = .invalid(self.clearestViolation(first, among: groups.flatMap(\.self)))
        }
    }

    var importedWords: ImportedRegisterWords? {
        self.history.imported.map {
            ImportedRegisterWords(history: self.values, positionNoun: $0.positionNoun)
        }
    }

    private func doubt(about key: Symbol, _ result: RegisterSearch.Result) -> Undecided? {
        let wording = Wording(history: self.history)
        guard result.isViolation else {
            return Undecided(
                .unknownOutcomes,
                "The search for a valid order of the operations on \(wording.text(key)) reached its limit; use more keys or fewer clients."
            )
        }
        guard self.history.imported?.isInitialAssumed ?? false,
            let initial = self.values.initialValue(excusing: key)
        else { return nil }
        return Undecided(
            .incompleteHistory,
            "The history is not linearizable if its registers start as nil, but may be if they start as \"\(self.values.symbols.text(of: initial))\". Give their initial value with --initial."
        )
    }

    /// If the first violation has no short witness, another key may have one.
    private func clearestViolation(
        _ first: LinearizabilitySearch.Failure,
        among searches: [RegisterSearch]
    ) -> Violation {
        if let violation = self.violationWithWitness(first) { return violation }
        for other in searches where other.key != first.search.key {
            if let violation = self.violationWithWitness((other, other.result)) { return violation }
        }
        return RegisterWords(history: self.history).violation(at: first.result.evidence[0])
    }

    private func violationWithWitness(_ failure: LinearizabilitySearch.Failure) -> Violation? {
        let words = RegisterWords(history: self.history)
        return switch failure.result {
        case .linearizable, .undecided: nil
        case .contradiction(let contradiction): words.violation(contradiction)
        case .blocked(let blocked):
            failure.search.witness(around: blocked).map(words.violation(among:))
        }
    }
}
