/// Reads the log of one of Jepsen's early etcd tests.
///
/// It has one register, which starts as nil. A value is any text, and a compare-and-set that fails
/// without an error has found another value.
struct EarlyEtcdLog {
    private var history = ValueHistory()
    /// The position of each process's open operation.
    private var open: [Int64: Int] = [:]
    /// The operations that surely did nothing.
    private var dropped: Set<Int> = []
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
        guard range.contains(where: { bytes[$0] >= 0x80 }) else {
            return try self.take(parts, in: bytes, line: line)
        }
        // In these logs, every kind of Unicode space separates words.
        let words = String(decoding: bytes[range], as: UTF8.self).split(
            whereSeparator: \.isWhitespace
        )
        let plain = Array(words.joined(separator: " ").utf8)
        try self.take(JepsenLogLine(plain, plain.indices), in: plain, line: line)
    }

    /// Whether nil or a written value starts with these bytes, and is longer.
    func hasValue(extending start: ArraySlice<UInt8>) -> Bool {
        var values = ["nil"]
        for operation in self.history.operations {
            switch operation.action {
            case .write(let value), .compareAndSet(_, let value, _):
                if value != .writtenNil { values.append(self.history.symbols.text(of: value)) }
            default: break
            }
        }
        return values.contains { $0.utf8.count > start.count && $0.utf8.starts(with: start) }
    }

    /// Nil if the log had no such lines.
    mutating func finish() -> ValueHistory? {
        guard self.count > 0 else { return nil }
        self.history.removeUnanswered(alsoDropping: self.dropped)
        self.history.resolveWritesOfNil()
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
        var value: [UInt8] = []
        var rest = parts.value
        while case let word = JepsenLogLine.word(bytes, from: &rest), !word.isEmpty {
            if !value.isEmpty { value.append(UInt8(ascii: " ")) }
            value += bytes[word]
        }
        if let outcome = parts.type.outcome {
            return try self.complete(process, outcome: outcome, value: value, line: line)
        }
        guard parts.type == .invoke else { throw .content(line: line, problem: "unknown type") }
        guard self.open.updateValue(self.count, forKey: process) == nil else {
            throw .content(line: line, problem: "process \(process) already has an open call")
        }
        let action = try self.action(parts.function, value: value, line: line)
        self.history.operations.append(
            ValueOperation(
                source: line,
                process: process,
                key: self.register,
                action: action,
                call: Int64(line),
                ret: .max
            )
        )
    }

    private mutating func action(
        _ function: EDNName,
        value: [UInt8],
        line: Int
    ) throws(ImportError) -> ValueAction {
        switch JepsenCall.Function(function) {
        case .read:
            if value.first == UInt8(ascii: "["), value.contains(UInt8(ascii: " ")) {
                throw .content(line: line, problem: JepsenKeys.mixedForms)
            }
            return .read(nil)
        case .write: return .write(self.symbol(value, value.indices) ?? .writtenNil)
        case .cas:
            let pair = value.drop { $0 == UInt8(ascii: "[") }.prefix { $0 != UInt8(ascii: "]") }
                .split(separator: UInt8(ascii: " "))
            guard pair.count == 2 else {
                throw .content(line: line, problem: "a cas needs [old new]")
            }
            return .compareAndSet(
                expected: self.symbol(value, pair[0].indices),
                new: self.symbol(value, pair[1].indices) ?? .writtenNil,
                answer: .unknown
            )
        case .txn, .add, nil:
            throw .content(line: line, problem: "a register has only read, write and cas")
        }
    }

    private mutating func complete(
        _ process: Int64,
        outcome: Outcome,
        value: [UInt8],
        line: Int
    ) throws(ImportError) {
        guard let position = self.open.removeValue(forKey: process) else {
            throw .content(line: line, problem: "process \(process) has no open call")
        }
        switch (self.history.operations[position].action, outcome) {
        case (_, .info): return
        case (.read, .ok):
            self.history.operations[position].action = .read(self.symbol(value, value.indices))
        case (.compareAndSet, .fail) where value.dropLast().contains(UInt8(ascii: "]")):
            // An error follows the pair, so the comparison may never have happened.
            self.dropped.insert(position)
        case (.compareAndSet(let expected, let new, _), _):
            self.history.operations[position].action = .compareAndSet(
                expected: expected,
                new: new,
                answer: outcome == .ok ? .matched : .mismatched
            )
        case (_, .fail): self.dropped.insert(position)
        default: break
        }
        self.history.operations[position].ret = Int64(line)
    }

    private mutating func symbol(_ bytes: [UInt8], _ range: Range<Int>) -> Symbol? {
        if range.isEmpty || EDNName(bytes.span, range) == .ednNil { return nil }
        return self.history.symbols.intern(escaping: bytes, range)
    }
}
