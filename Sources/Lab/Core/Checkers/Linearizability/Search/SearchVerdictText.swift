import Basics
package import Histories

package struct SearchVerdictText: Sendable {
    private let history: ValueHistory
    private let verdict: SearchVerdict
    /// The reason why a violation that the search found is not certain.
    private let doubt: String?

    package init(history: ValueHistory, verdict: SearchVerdict) {
        self.history = history
        self.verdict = verdict
        self.doubt = history.initialValue(excusing: verdict).map {
            "The history is not linearizable if its registers start as nil, but may be if they start as \"\(history.symbols.text(of: $0))\". Give their initial value with --initial."
        }
    }

    package var exitCode: Int32 { self.doubt == nil ? self.verdict.exitCode : 2 }

    /// A few lines: the verdict in a sentence, what shows it, the counts.
    package var text: String {
        var lines: [String] = []
        switch self.verdict {
        case .linearizable:
            lines.append("valid: the history is linearizable.")
        case .notLinearizable(let witness):
            if let doubt = self.doubt {
                lines.append("unknown: \(doubt)")
                break
            }
            lines.append("invalid (no-legal-order): \(Self.noOrder)")
            lines.append("  \(self.detail(witness))")
            for position in (witness.others + [witness.blocked]).sorted() {
                lines.append("  witness: \(self.words(self.history.operations[position]))")
            }
        case .undecided(let key, let states):
            lines.append("unknown: \(Self.givenUp)")
            lines.append("  \(self.detail(key, states))")
        }
        lines.append(ImportedVerdict.sentence(checked: self.history.operations.count))
        return lines.joined(separator: "\n")
    }

    /// One object with the same content; the witness names the line of its invocation.
    package var json: String {
        var fields: [(String, JSONText)] = []
        switch self.verdict {
        case .linearizable: fields.append(("verdict", .string("valid")))
        case .notLinearizable(let witness):
            if let doubt = self.doubt {
                fields += [("verdict", .string("unknown")), ("sentence", .string(doubt))]
                break
            }
            let line = self.history.operations[witness.blocked].source
            fields += [
                ("verdict", .string("invalid")), ("kind", .string("no-legal-order")),
                ("sentence", .string(Self.noOrder)), ("detail", .string(self.detail(witness))),
                ("witness_\(self.history.positionNoun)", .integer(line)),
            ]
        case .undecided(let key, let states):
            fields += [
                ("verdict", .string("unknown")), ("sentence", .string(Self.givenUp)),
                ("detail", .string(self.detail(key, states))),
            ]
        }
        fields.append(("operations_total", .integer(self.history.operations.count)))
        return JSONText.object(fields).compact()
    }

    private static let noOrder = "No order of the operations on a key explains their results."
    private static let givenUp =
        "The search reached its limit before it could decide whether a valid order exists."

    private func detail(_ witness: SearchWitness) -> String {
        let blocked = self.history.operations[witness.blocked]
        let key = self.history.symbols.text(of: witness.key)
        let initial =
            self.history.initial.map { "\"\(self.history.symbols.text(of: $0))\"" } ?? "nil"
        return "No valid order of the operations on \(key) has a place for"
            + " \(self.history.positionNoun) \(blocked.source), \(self.action(blocked))."
            + " Every order starts from \(initial)."
    }

    private func detail(_ key: Symbol, _ states: Int) -> String {
        "It stopped at key \(self.history.symbols.text(of: key)) after \(states)"
            + " states."
    }

    private func words(_ operation: ValueOperation) -> String {
        let end =
            operation.ret == .max
            ? "no response" : "response in \(self.history.positionNoun) \(operation.ret)"
        return
            "\(self.history.positionNoun) \(operation.source), process \(operation.process): \(self.action(operation)), \(end)"
    }

    private func action(_ operation: ValueOperation) -> String {
        func text(_ symbol: Symbol?) -> String {
            symbol.map { "\"\(self.history.symbols.text(of: $0))\"" } ?? "nothing"
        }
        return switch operation.action {
        case .read(let value): "a read of \(text(value))"
        case .write(let value): "a write of \(text(value))"
        case .append(let value): "an append of \(text(value))"
        case .compareAndSet(let expected, let new, let answer):
            "a compare-and-set from \(text(expected)) to \(text(new)) that \(Self.words(answer))"
        }
    }

    private static func words(_ answer: ValueAction.CompareAnswer) -> String {
        switch answer {
        case .matched: "matched"
        case .mismatched: "did not match"
        case .unknown: "has an unknown outcome"
        }
    }
}

extension SearchVerdict {
    /// The exit status that says it: 0 holds, 1 violated, 2 inconclusive.
    package var exitCode: Int32 {
        switch self {
        case .linearizable: 0
        case .notLinearizable: 1
        case .undecided: 2
        }
    }
}
