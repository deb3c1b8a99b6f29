import Histories

/// The words for the registers of another tool's history, whose operations are named by their place in its file.
struct ImportedRegisterWords {
    let history: ValueHistory
    let positionNoun: String

    /// The first operation is the one without a place.
    func violation(of evidence: [ValueOperation]) -> Violation {
        let blocked = evidence[0]
        let hasOneKey = self.history.operations.allSatisfy { $0.key == blocked.key }
        let scope = hasOneKey ? "" : " on key \(self.history.symbols.text(of: blocked.key))"
        let initial =
            self.history.initial.map { "\"\(self.history.symbols.text(of: $0))\"" } ?? "nil"
        return Violation(
            name: "no-legal-order",
            sentence: "No order of the operations on a key explains their results.",
            detail: "No valid order of the operations\(scope) has a place for"
                + " \(self.positionNoun) \(blocked.call), \(self.action(blocked))."
                + " Every order starts from \(initial).",
            witness: Set(evidence.map(\.source)).sorted()
        )
    }

    /// The lines of a terminal with the detail and the witness of a violation.
    func evidence(of violation: Violation) -> [String] {
        let witness = self.history.operations.filter { violation.witness.contains($0.source) }
        return ["  \(violation.detail)"] + witness.map { "  witness: \(self.words($0))" }
    }

    private func words(_ operation: ValueOperation) -> String {
        let end =
            operation.ret == .max
            ? "no response" : "response in \(self.positionNoun) \(operation.ret)"
        return
            "\(self.positionNoun) \(operation.call), process \(operation.process): \(self.action(operation)), \(end)"
    }

    private func action(_ operation: ValueOperation) -> String {
        func text(_ symbol: Symbol?) -> String {
            symbol.map { "\"\(self.history.symbols.text(of: $0))\"" } ?? "nothing"
        }
        let version = operation.version.map { " at version \($0)" } ?? ""
        return switch operation.action {
        case .read(let value): "a read of \(text(value))\(version)"
        case .write(let value): "a write of \(text(value))\(version)"
        case .append(let value): "an append of \(text(value))"
        case .compareAndSet(let expected, let new, let answer):
            "a compare-and-set from \(text(expected)) to \(text(new)) that \(Self.words(answer))\(version)"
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
