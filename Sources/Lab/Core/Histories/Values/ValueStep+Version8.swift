// Version 8 of the history file has operations of steps without revisions:
//
//     invoke    "steps":[{"op":"append","key":K,"value":V},{"op":"readList","key":K}]
//     ok        "values":[[],[V]]                                one list for each step

import Basics

extension HistoryWriter {
    mutating func valueSteps(_ operation: Operation, of history: History) {
        self.list("steps", history.valueSteps(of: operation)) { writer, step in
            writer.open()
            writer.text("op", step.verb.name)
            writer.bytes("key", step.key, of: history)
            if let value = step.value { writer.bytes("value", value, of: history) }
            if let expected = step.expected { writer.bytes("expected", expected, of: history) }
            writer.close()
        }
    }

    mutating func returnedValues(_ operation: Operation, of history: History) {
        self.mismatch(operation)
        self.list("values", history.valueSteps(of: operation).indices) { writer, step in
            writer.json.open("[")
            for value in history.values(ofStep: step) { writer.bytes(value, of: history) }
            writer.json.close("]")
        }
    }
}

extension HistoryReader {
    mutating func valueSteps() throws -> [ValueStep] {
        var steps: [ValueStep] = []
        try self.eachElement { steps.append(try $0.valueStep()) }
        guard !steps.isEmpty else { throw Malformed("has a transaction without steps") }
        return steps
    }

    private mutating func valueStep() throws -> ValueStep {
        var verb: Verb?
        var key: Symbol?
        var value: Symbol?
        var expected: Symbol?
        try self.eachField { reader, name in
            switch name {
            case .op: verb = try reader.verb(encodedAs: .steps)
            case .expected where reader.hasSubject: expected = try reader.symbol()
            case .key: key = try reader.symbol()
            case .value: value = try reader.symbol()
            default: try reader.json.skip()
            }
        }
        guard let verb else { throw Malformed("has a step with an unknown op") }
        guard let key else { throw Malformed("has a step without a key") }
        guard verb.needsValue else { return ValueStep(verb, key: key) }
        guard let value else { throw Malformed("has a write without a value") }
        return ValueStep(verb, key: key, value: value, expected: expected)
    }

    mutating func verb(encodedAs encoding: Verb.Encoding) throws -> Verb? {
        let name = try self.json.string()
        return self.verbs.first { $0.name == name && $0.encoding == encoding }
    }

    mutating func returnedValues() throws -> [[Symbol]] {
        var lists: [[Symbol]] = []
        try self.eachElement { reader in
            var list: [Symbol] = []
            try reader.eachElement { list.append(try $0.symbol()) }
            lists.append(list)
        }
        return lists
    }

    mutating func valueAnswer(_ line: HistoryLine, to operation: Operation) throws -> ValueAnswer {
        guard self.history.encoding(of: operation) == .steps else {
            return try self.version7Answer(line)
        }
        let count = self.history.valueSteps(of: operation).count
        guard line.values.count == count else {
            throw Malformed("has \(line.values.count) results for a transaction of \(count) steps")
        }
        var answer = ValueAnswer(matched: line.succeeded, values: line.values)
        answer.term = line.term
        return answer
    }
}
