/// Jepsen's adds to sets, and its reads of whole sets.
struct JepsenSets: JepsenModel {
    /// A retry may add an element again, but only a counter adds it more often.
    private static let addsMax = 10

    private var history = History()
    private var symbols = JepsenSymbols()
    private var keys = JepsenKeys(onlyKey: "set")
    /// The number of acknowledged adds of each element.
    private var adds: [ValueStep: Int] = [:]

    mutating func invoke(_ call: JepsenCall, _ record: JepsenRecord) throws(ImportError) {
        let step = try self.step(of: call, record)
        _ = self.history.invoke(
            process: call.process,
            member: -1,
            label: 0,
            steps: [step],
            at: call.index
        )
    }

    mutating func complete(
        _ call: JepsenCall,
        _ record: JepsenRecord,
        outcome: Outcome,
        at index: Int64
    ) throws(ImportError) {
        let operation = self.history.operations[call.id]
        guard outcome == .ok, let step = self.history.valueSteps(of: operation).first else {
            return self.history.complete(call.id, outcome: outcome, error: 0, at: index)
        }
        var elements: [Symbol] = []
        if call.function == .read {
            let result = try self.keys.result(record, of: call, key: step.key, &self.symbols)
            try self.symbols.append(elementsOf: result, in: record, isOrdered: false, to: &elements)
        } else {
            if record.tree.kind(record.value) != .null, (try? self.step(of: call, record)) != step {
                throw call.differs(from: record)
            }
            self.adds[step, default: 0] += 1
            guard self.adds[step, default: 0] <= Self.addsMax else {
                throw record.unsupported(
                    "one value is added many times, but counters are not supported"
                )
            }
        }
        self.history.complete(call.id, with: ValueAnswer(values: [elements]), at: index)
    }

    mutating func finish() -> JepsenReader.Content {
        self.history.symbols = self.symbols.table
        self.history.timesAreIndexes = true
        return .init(history: .sets(self.history), warning: self.symbols.warning)
    }

    private mutating func step(
        of call: JepsenCall,
        _ record: JepsenRecord
    ) throws(ImportError) -> ValueStep {
        let (key, value) = try self.keys.split(record, of: call, &self.symbols)
        switch call.function {
        case .read: return ValueStep(.list, key: key)
        case .add:
            return ValueStep(.add, key: key, value: try self.symbols.symbol(value, in: record))
        case .txn, .write, .cas: throw call.misplaced(among: "sets")
        }
    }
}
