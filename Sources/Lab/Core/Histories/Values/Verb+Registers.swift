extension Verb {
    package static let ofRegisters: [Verb] = [.read, .write, .cas, .appendText]

    package static let read = Verb(read: "read", result: .value, encoding: .etcdRequest) {
        values,
        text in
        values.first.map(text) ?? "no such key"
    }

    package static let write = Verb(write: "write", encoding: .etcdRequest) { step, text in
        "write \(text(step.key)) = \(step.valueText(text))"
    }

    package static let cas = Verb(write: "cas", result: .matched, encoding: .etcdRequest) {
        step,
        text in
        let key = text(step.key)
        let expected = step.expected.map(text) ?? "nothing"
        return "if value(\(key)) = \(expected): write \(key) = \(step.valueText(text))"
    }

    /// Extends the register's text, as Porcupine's `append` does.
    package static let appendText = Verb(write: "appendText") { step, text in
        "append \(step.valueText(text)) to \(text(step.key))"
    }
}
