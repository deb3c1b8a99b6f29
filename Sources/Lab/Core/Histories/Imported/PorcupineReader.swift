import Basics

/// Reads the key-value histories that Porcupine's tests use, one record a line in EDN.
///
///     {:process 9, :type :invoke, :f :append, :key "0", :value "x 9 0 y"}
///
/// Functions are `get`, `put` and `append`; keys start as the empty string. The order of the lines
/// is the clock.
package struct PorcupineReader {
    private static let verbs: [(name: EDNName, verb: Verb)] = [
        (EDNName("get"), .read), (EDNName("put"), .write), (EDNName("append"), .appendText),
    ]

    private var history = History(importing: "register")
    private var symbols = JepsenSymbols()
    private var unknownFields = UnknownFields()
    private var times = RecordTimes()
    /// The latest call of each process; one that the process abandoned has an unknown outcome.
    private var open: [Int64: OperationID] = [:]
    /// The first line with a result of nil, which stands for a key that was never written.
    private var lineOfNil: Int?

    /// Reads a whole history; throws the first line that makes no sense.
    package static func read(_ bytes: [UInt8]) throws(ImportError) -> History {
        let limits = ImportLimits()
        var records = EDNReader(limits: limits)
        do {
            records.append(try TextDecoder.decode(bytes))
        } catch {
            throw .content(line: error.line, problem: error.description)
        }
        var reader = PorcupineReader()
        var lastLine = 0
        while let (map, line) = try records.next(isAtEnd: true) {
            guard records.isAtMap else {
                let word = records.tree.text(map) ?? ""
                throw ImportError.markdown(word.utf8, line: line)
                    ?? ImportError(line: line, problem: "not an EDN map")
            }
            guard line > lastLine else {
                throw .content(line: line, problem: "each record must have a line of its own")
            }
            lastLine = line
            try reader.take(JepsenRecord(map: map, in: records.tree, line: line))
            try limits.check(operations: reader.history.operations.count, line: line)
        }
        return try reader.finish()
    }

    private mutating func take(_ record: JepsenRecord) throws(ImportError) {
        if record.tree.name(record.process) == .nemesis { return }
        guard let process = record.tree.integer(record.process) else {
            throw Self.error(":process is not a number", in: record)
        }
        self.unknownFields.take(record, usesKey: true)
        if record.tree.name(record.type) == .invoke {
            let step = try self.step(of: record)
            self.times.invoke(record, at: Int64(record.line))
            self.open[process] = self.history.invoke(step, process: process, at: Int64(record.line))
            return
        }
        guard let outcome = record.outcome else {
            throw Self.error("unknown type \(record.tree.quoted(record.type))", in: record)
        }
        guard let id = self.open.removeValue(forKey: process) else {
            throw Self.error("process \(process) has no open call", in: record)
        }
        self.times.complete(id, record)
        try self.complete(id, record, outcome: outcome)
    }

    private mutating func complete(
        _ id: OperationID,
        _ record: JepsenRecord,
        outcome: Outcome
    ) throws(ImportError) {
        let step = self.history.onlyStep(of: id)
        let key = try self.symbols.optional(record.key, as: .key, in: record) ?? step.key
        let verb = record.function == EDNTree.missing ? step.verb : try Self.verb(of: record)
        // The value of a failure may be its error.
        let value = outcome == .ok ? try self.symbols.optional(record.value, in: record) : nil
        // Go prints "" for a field that a completion leaves out.
        let empty = self.symbols.table.intern("")
        let hasSameKey = key == step.key || key == empty
        let hasSameValue = verb == .read || [nil, empty, step.value].contains(value)
        guard hasSameKey, verb == step.verb, hasSameValue else {
            let line = self.history.operations[id].call
            throw record.error("the operation differs from its invocation in line \(line)")
        }
        guard outcome == .ok else {
            return self.history.complete(id, outcome: outcome, error: 0, at: Int64(record.line))
        }
        var answer = ValueAnswer()
        if verb == .read {
            guard record.value != EDNTree.missing else {
                throw Self.error(":value is missing", in: record)
            }
            if value == nil, self.lineOfNil == nil { self.lineOfNil = record.line }
            answer = ValueAnswer(read: value ?? self.symbols.table.intern(""))
        }
        self.history.complete(id, with: answer, at: Int64(record.line))
    }

    private mutating func finish() throws(ImportError) -> History {
        let empty = self.symbols.table.intern("")
        let steps = self.history.valueColumns.steps
        if let line = self.lineOfNil, steps.contains(where: { $0.value == empty }) {
            throw .content(
                line: line,
                problem: "a get returns nil, which this format cannot tell from a write of \"\""
            )
        }
        self.history.symbols = self.symbols.table
        self.history.imported?.initial = empty
        self.history.imported?.positionNoun = "line"
        self.history.imported?.warning = self.symbols.warning
        self.history.imported?.ignoredFields = self.unknownFields.dividing
        if self.times.contradictions > 0 { self.history.imported?.contradictingTimes = self.times }
        return self.history
    }

    private mutating func step(of record: JepsenRecord) throws(ImportError) -> ValueStep {
        let verb = try Self.verb(of: record)
        guard let key = try self.symbols.optional(record.key, as: .key, in: record) else {
            throw Self.error(":key is missing", in: record)
        }
        if verb == .read { return ValueStep(.read, key: key) }
        guard let value = try self.symbols.optional(record.value, in: record) else {
            throw record.error("a put or an append needs a value")
        }
        if verb == .appendText, EDNString.beginsInsideCharacter(self.symbols.table.text(of: value))
        {
            throw record.error("an append begins in the middle of a character")
        }
        return ValueStep(verb, key: key, value: value)
    }

    private static func verb(of record: JepsenRecord) throws(ImportError) -> Verb {
        let name = record.tree.name(record.function)
        guard let known = Self.verbs.first(where: { $0.name == name }) else {
            throw Self.error("unknown function \(record.tree.quoted(record.function))", in: record)
        }
        return known.verb
    }

    /// An error that suggests another format.
    private static func error(_ problem: String, in record: JepsenRecord) -> ImportError {
        ImportError(line: record.line, problem: problem)
    }
}
