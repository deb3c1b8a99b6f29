// Version 7 of the history file spells the steps of registers and sets with etcd's words:
//
//     read, list    "ops":[{"op":"range","key":K}]              one of "kvs" for each value
//     write, add    "ops":[{"op":"put","key":K,"value":V}]
//     cas           the same, with "if":[{"key":K,"target":"value","is":"=","value":EXPECTED}]
//
// Version 10 adds the field "verb". Before that, only the header's workload tells a set from a register.

import Basics

extension HistoryWriter {
    mutating func version7Request(_ operation: Operation, of history: History) {
        for step in history.valueSteps(of: operation) {
            self.text("verb", step.verb.name)
            if step.verb == .cas {
                let comparison = Comparison(key: step.key, target: .value, value: step.expected)
                self.list("if", [comparison]) { $0.comparison($1, of: history) }
            }
            let put = step.value.map {
                Step.put(key: step.key, value: $0, lease: 0, wantsPrevious: false)
            }
            self.list("ops", [put ?? .range(RangeStep(key: step.key))]) { $0.step($1, of: history) }
        }
    }

    mutating func version7Results(_ operation: Operation, of history: History) {
        let steps = operation.succeeded ? history.valueSteps(of: operation) : []
        self.list("results", steps.indices) { writer, index in
            let keyValues = history.values(ofStep: index).map {
                KeyValue(
                    key: steps[index].key,
                    value: $0,
                    createRevision: 0,
                    modRevision: 0,
                    version: 0
                )
            }
            writer.open()
            if !keyValues.isEmpty {
                writer.list("kvs", keyValues) { $0.keyValue($1, of: history) }
                writer.number("count", Int64(keyValues.count))
            }
            writer.close()
        }
    }
}

extension HistoryReader {
    /// Takes the step of an invocation out of the columns for etcd's requests.
    mutating func version7Step(_ line: HistoryLine) throws -> ValueStep {
        let step = try self.takeStep(line)
        if let verb = line.verb, verb != step.verb {
            throw Malformed("has the verb \(verb.name), but the request of a \(step.verb.name)")
        }
        return step
    }

    private mutating func takeStep(_ line: HistoryLine) throws -> ValueStep {
        defer {
            self.history.steps.removeAll(keepingCapacity: true)
            self.history.comparisons.removeAll(keepingCapacity: true)
        }
        guard line.success.steps.count == 1 else {
            throw Malformed(
                "has \(line.success.steps.count) steps, but a system's operation has one"
            )
        }
        let isSet = line.verb.map(Verb.ofSets.contains) ?? (self.history[.workload] == "set")
        switch self.history.steps[line.success.steps.lowerBound] {
        case .range(let range): return ValueStep(isSet ? .list : .read, key: range.key)
        case .put(let key, let value, _, _):
            guard let comparison = self.history.comparisons[line.compares].first else {
                return ValueStep(isSet ? .add : .write, key: key, value: value)
            }
            return ValueStep(.cas, key: key, value: value, expected: comparison.value)
        case .delete: throw Malformed("has a deletion, which is no operation of a system")
        }
    }

    /// Takes the values of a response out of the columns for etcd's responses.
    mutating func version7Answer(_ line: HistoryLine) throws -> ValueAnswer {
        defer {
            self.history.results.removeAll(keepingCapacity: true)
            self.history.keyValues.removeAll(keepingCapacity: true)
        }
        let stepCount = line.succeeded ? 1 : 0
        guard line.results.count == stepCount else {
            throw Malformed("has \(line.results.count) results for a branch of \(stepCount) steps")
        }
        let values = self.history.results[line.results].map {
            self.history.keyValues[$0.keyValues].map(\.value)
        }
        return ValueAnswer(matched: line.succeeded, values: values)
    }
}
