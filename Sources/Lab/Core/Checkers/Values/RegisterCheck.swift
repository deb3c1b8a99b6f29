package import Histories

/// Checks registers without revisions for linearizability, each key by itself and with its own budget.
package struct RegisterCheck {
    private let history: History
    private var values = ValueHistory()

    package init(of history: History) {
        self.history = history
        self.values.symbols = history.symbols
        for (id, operation) in history.operations.enumerated() where operation.outcome != .fail {
            guard let (key, action) = Self.action(of: operation, in: history) else { continue }
            self.values.operations.append(
                ValueOperation(
                    source: id,
                    process: Int64(operation.process),
                    key: key,
                    action: action,
                    call: operation.call,
                    ret: operation.outcome == .ok ? operation.ret : .max
                )
            )
        }
    }

    private static func action(
        of operation: Operation,
        in history: History
    ) -> (Symbol, ValueAction)? {
        guard let step = history.valueSteps(of: operation).first else { return nil }
        let isAnswered = operation.outcome == .ok
        guard let value = step.value else {
            return isAnswered ? (step.key, .read(history.values(of: operation).first)) : nil
        }
        guard step.verb == .cas else { return (step.key, .write(value)) }
        let answer: ValueAction.CompareAnswer = operation.succeeded ? .matched : .mismatched
        return (
            step.key,
            .compareAndSet(
                expected: step.expected,
                new: value,
                answer: isAnswered ? answer : .unknown
            )
        )
    }

    private var wording: Wording { Wording(history: self.history) }

    /// The canary's key comes last, because the workload's operations make the clearer witness.
    package var verdict: Verdict {
        let searches = LinearizabilitySearch().searches(of: self.values)
        let isCanary = { (search: RegisterSearch) in
            self.history.operations[search.history.operations[0].source].isCanary
        }
        var undecided: Undecided?
        var unproven: Violation?
        for search in searches.filter({ !isCanary($0) }) + searches.filter(isCanary) {
            switch search.result {
            case .linearizable: continue
            case .contradiction(let contradiction): return .invalid(self.violation(contradiction))
            case .blocked(let blocked):
                if let witness = search.witness(around: blocked) {
                    return .invalid(self.violation(among: witness))
                }
                unproven = unproven ?? self.violation(at: blocked)
            case .undecided:
                let key = self.wording.text(search.history.operations[0].key)
                undecided =
                    undecided
                    ?? Undecided(
                        .unknownOutcomes,
                        "The search for a valid order of the operations on \(key) reached its limit; use more keys or fewer clients."
                    )
            }
        }
        return unproven.map(Verdict.invalid) ?? undecided.map(Verdict.unknown) ?? .valid
    }

    private func violation(_ contradiction: ValueLifetimes.Contradiction) -> Violation {
        switch contradiction {
        case .unwritten(let operation, let value):
            return value.flatMap { self.history.invention(of: $0, by: operation.source) }
                ?? self.violation(among: [operation])
        case .returned(let older, let newer):
            let start = older.first.map { "\(self.precedence($0, newer.last)) " } ?? ""
            let end = self.precedence(newer.first ?? newer.last, older.last)
            let rule =
                older.value == nil
                ? "A register cannot become empty again."
                : "Each value is written once, so it cannot come back."
            return self.violation(
                "\(start)\(end) \(rule)",
                witness: contradiction.operations
            )
        case .missed(let operation, let lifetime):
            let start = lifetime.first.map { "\(self.precedence($0, operation)) " } ?? ""
            return self.violation(
                "\(start)\(self.precedence(operation, lifetime.last)) Each value is written once, so it was there all the time.",
                witness: contradiction.operations
            )
        }
    }

    private func violation(among witness: [ValueOperation]) -> Violation {
        let facts = witness.map { "operation \($0.source) \(self.result(of: $0.action))" }
        return self.violation(
            "These results contradict each other, whatever the other operations did: \(facts.joined(separator: "; ")).",
            witness: witness
        )
    }

    private func violation(at blocked: ValueOperation) -> Violation {
        self.violation(
            "No order can place \(self.wording.operation(blocked.source)), which \(self.result(of: blocked.action)). The lab found no short witness, so the proof rests on all earlier operations on this key.",
            witness: []
        )
    }

    private func violation(_ detail: String, witness: [ValueOperation]) -> Violation {
        Violation(
            name: Violation.Kind.wrongAnswer.rawValue,
            sentence: "No order of the operations on a register explains their results.",
            detail: detail,
            witness: Set(witness.map(\.source)).sorted()
        )
    }

    private func precedence(_ first: ValueOperation, _ second: ValueOperation) -> String {
        "Operation \(first.source) \(self.result(of: first.action)), and ended before operation \(second.source) began, which \(self.result(of: second.action))."
    }

    private func result(of action: ValueAction) -> String {
        let text = { (value: Symbol?) in value.map(self.wording.text) ?? "no value" }
        return switch action {
        case .read(let value): "read \(text(value))"
        case .compareAndSet(let expected, _, .mismatched): "did not find \(text(expected))"
        case .compareAndSet(let expected, let new, _): "replaced \(text(expected)) by \(text(new))"
        case .write(let value), .append(let value): "wrote \(text(value))"
        }
    }
}
