extension Symbol {
    /// Stands for nil in a write until `resolveWritesOfNil` replaces it.
    static let writtenNil = Symbol(index: .max)
}

/// The last steps of the readers.
extension ValueHistory {
    /// Leaves out reads without an answer, and the operations at the given positions.
    mutating func removeUnanswered(alsoDropping dropped: Set<Int>) {
        var kept: [ValueOperation] = []
        for (position, operation) in self.operations.enumerated() {
            if dropped.contains(position) { continue }
            if case .read = operation.action, operation.ret == .max { continue }
            kept.append(operation)
        }
        self.operations = kept
    }

    /// If any operation writes nil, makes nil an ordinary value with which all keys start.
    mutating func resolveWritesOfNil() {
        let writesNil = self.operations.contains { operation in
            switch operation.action {
            case .write(.writtenNil), .compareAndSet(_, .writtenNil, _): true
            default: false
            }
        }
        guard writesNil else { return }
        // The history may also have the string "nil".
        var name = "nil"
        while self.symbols.symbol(of: Array(name.utf8)) != nil { name = "(\(name))" }
        let symbol = self.symbols.intern(name)
        self.nilSymbol = symbol
        self.initial = symbol
        func resolved(_ value: Symbol?) -> Symbol {
            guard let value, value != .writtenNil else { return symbol }
            return value
        }
        for position in self.operations.indices {
            self.operations[position].action =
                switch self.operations[position].action {
                case .read(let value): .read(resolved(value))
                case .write(let value): .write(resolved(value))
                case .append(let value): .append(value)
                case .compareAndSet(let expected, let new, let answer):
                    .compareAndSet(expected: resolved(expected), new: resolved(new), answer: answer)
                }
        }
    }
}
