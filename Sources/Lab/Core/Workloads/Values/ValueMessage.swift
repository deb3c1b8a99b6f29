package import Histories

/// An operation of a data model without revisions, with texts in place of a history's symbols.
package struct ValueMessage: Sendable {
    package struct Step: Sendable {
        package let verb: Verb
        package fileprivate(set) var key: String
        package let value: String?
        package let expected: String?
    }

    package private(set) var steps: [Step]

    package var isTransaction: Bool { self.steps[0].verb.isTransactional }

    /// Nil unless it belongs to a user-defined workload.
    package var ownRequest: OwnRequest? {
        guard self.steps[0].verb.result == .json, let json = self.steps[0].value else { return nil }
        return try? OwnRequest(parsing: Array(json.utf8))
    }

    /// Nil for a request to etcd's API.
    package init?(_ request: WorkloadOperation.Request, symbols: SymbolTable) {
        guard case .values(let steps) = request else { return nil }
        self.steps = steps.map { step in
            Step(
                verb: step.verb,
                key: symbols.text(of: step.key),
                value: step.value.map { symbols.text(of: $0) },
                expected: step.expected.map { symbols.text(of: $0) }
            )
        }
    }

    package func prefixingKeys(with prefix: String) -> ValueMessage {
        var message = self
        for index in self.steps.indices {
            message.steps[index].key = prefix + self.steps[index].key
        }
        return message
    }
}

/// The response to a `ValueMessage`.
package struct ValueReply: Sendable {
    private let matched: Bool
    private let values: [[String]]
    private let term: Int64

    /// `values` has a list for each step, and may be empty if all are writes.
    package init(matched: Bool = true, values: [[String]] = [], term: Int64 = 0) {
        self.matched = matched
        self.values = values
        self.term = term
    }

    package func answer(symbols: inout SymbolTable) -> ValueAnswer {
        let values = self.values.map { texts in texts.map { symbols.intern($0) } }
        var answer = ValueAnswer(matched: self.matched, values: values)
        answer.term = self.term
        return answer
    }
}
