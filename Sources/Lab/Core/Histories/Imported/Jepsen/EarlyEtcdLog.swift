/// Reads the log of one of Jepsen's early etcd tests.
///
/// It has one register, which starts as nil. A value is any text, and a compare-and-set that fails
/// without an error has found another value.
/// Such a log is recognised by `jepsen.util - ` and that single register.
struct EarlyEtcdLog {
    private var history = History(importing: "register")
    /// The position of each process's open operation.
    private var open: [Int64: Int] = [:]
    private let register: Symbol

    init() { self.register = self.history.symbols.intern("register") }

    var count: Int { self.history.operations.count }

    mutating func read(
        _ bytes: [UInt8],
        _ range: Range<Int>,
        parts: JepsenLogLine?,
        line: Int
    ) throws(ImportError) {
        if let parts, parts.style != .early { return }
        let start = JepsenLogLine.beforeStrings(bytes, range)
        guard start.contains(where: { bytes[$0] >= 0x80 }) else {
            return try self.take(parts, in: bytes, line: line)
        }
        // In these logs, every kind of Unicode space separates words.
        let spaced = String(decoding: bytes[start], as: UTF8.self).map {
            $0.isWhitespace ? " " : $0
        }
        let plain = Array(String(spaced).utf8) + bytes[start.upperBound..<range.upperBound]
        try self.take(JepsenLogLine(plain, plain.indices), in: plain, line: line)
    }

    /// Whether nil or a written value starts with these bytes, and is longer.
    func hasValue(extending start: ArraySlice<UInt8>) -> Bool {
        let written = self.history.valueColumns.steps.compactMap(\.value)
        let values = ["nil"] + written.map(self.history.symbols.text)
        return values.contains { $0.utf8.count > start.count && $0.utf8.starts(with: start) }
    }

    /// Nil if the log had no such lines.
    mutating func finish() -> History? {
        guard self.count > 0 else { return nil }
        self.history.imported?.positionNoun = "line"
        return self.history
    }

    private mutating func take(
        _ parts: JepsenLogLine?,
        in bytes: [UInt8],
        line: Int
    ) throws(ImportError) {
        guard let parts, parts.style == .early else { return }
        guard let process = parts.process else {
            throw .content(line: line, problem: "a process must be a number or the nemesis")
        }
        let value = EarlyEtcdValue(bytes, parts.value)
        if let outcome = parts.type.outcome {
            return try self.complete(process, outcome: outcome, value: value, line: line)
        }
        guard parts.type == .invoke else { throw .content(line: line, problem: "unknown type") }
        guard self.open.updateValue(self.count, forKey: process) == nil else {
            throw .content(line: line, problem: "process \(process) already has an open call")
        }
        let step = try self.step(parts.function, value: value, line: line)
        self.history.invoke(step, process: process, at: Int64(line))
    }

    private mutating func step(
        _ function: EDNName,
        value: EarlyEtcdValue,
        line: Int
    ) throws(ImportError) -> ValueStep {
        switch JepsenCall.Function(function) {
        case .read:
            if value.text.utf8.first == UInt8(ascii: "["),
                value.text.utf8.contains(UInt8(ascii: " "))
            {
                throw .content(line: line, problem: JepsenKeys.mixedForms)
            }
            return ValueStep(.read, key: self.register)
        case .write:
            return ValueStep(.write, key: self.register, value: self.symbol(value.text))
        case .cas:
            guard value.items.count == 2 else {
                throw .content(line: line, problem: "a cas needs [old new]")
            }
            let expected = self.symbol(value.items[0])
            let new = self.symbol(value.items[1])
            return ValueStep(.cas, key: self.register, value: new, expected: expected)
        case .txn, .add, nil:
            throw .content(line: line, problem: "a register has only read, write and cas")
        }
    }

    private mutating func complete(
        _ process: Int64,
        outcome: Outcome,
        value: EarlyEtcdValue,
        line: Int
    ) throws(ImportError) {
        guard let position = self.open.removeValue(forKey: process) else {
            throw .content(line: line, problem: "process \(process) has no open call")
        }
        let verb = self.history.onlyStep(of: position).verb
        // If an error follows the pair, the comparison may never have happened.
        let isMismatch = verb == .cas && outcome == .fail && !value.hasError
        guard outcome == .ok || isMismatch else {
            return self.history.complete(position, outcome: outcome, error: 0, at: Int64(line))
        }
        var answer = ValueAnswer(matched: !isMismatch)
        if verb == .read { answer = ValueAnswer(read: self.symbol(value.text)) }
        self.history.complete(position, with: answer, at: Int64(line))
    }

    private mutating func symbol(_ text: String) -> Symbol? {
        text.isEmpty || text == "nil" ? nil : self.history.symbols.intern(text)
    }
}
