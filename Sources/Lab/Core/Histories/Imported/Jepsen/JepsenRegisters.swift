/// Jepsen's reads, writes and compare-and-sets of registers.
struct JepsenRegisters: JepsenModel {
    private var history = History(importing: "register")
    private var symbols = JepsenSymbols()
    private var keys = JepsenKeys(onlyKey: "register")

    mutating func invoke(_ call: JepsenCall, _ record: JepsenRecord) throws(ImportError) {
        let step = try self.step(of: call, record)
        self.history.invoke(step, process: Int64(call.process), at: call.index)
    }

    mutating func complete(
        _ call: JepsenCall,
        _ record: JepsenRecord,
        outcome: Outcome,
        at index: Int64
    ) throws(ImportError) {
        // A failed compare-and-set may have had any error, so it says nothing about the value.
        guard outcome == .ok else {
            return self.history.complete(call.id, outcome: outcome, error: 0, at: index)
        }
        let step = self.history.onlyStep(of: call.id)
        var answer = ValueAnswer()
        if call.function == .read {
            let result = try self.keys.result(record, of: call, key: step.key, &self.symbols)
            answer = ValueAnswer(read: try self.symbols.optional(result, in: record))
        } else if record.tree.kind(record.value) != .null,
            (try? self.step(of: call, record)) != step
        {
            throw call.differs(from: record)
        }
        self.history.complete(call.id, with: answer, at: index)
    }

    mutating func finish() -> History {
        self.history.symbols = self.symbols.table
        self.history.imported?.isInitialAssumed = true
        self.history.imported?.warning = self.symbols.warning
        return self.history
    }

    private mutating func step(
        of call: JepsenCall,
        _ record: JepsenRecord
    ) throws(ImportError) -> ValueStep {
        let (key, value) = try self.keys.split(record, of: call, &self.symbols)
        switch call.function {
        case .read: return ValueStep(.read, key: key)
        case .write:
            guard value != EDNTree.missing else { throw record.error("a write needs a value") }
            return ValueStep(.write, key: key, value: try self.symbols.optional(value, in: record))
        case .cas:
            guard let pair = record.tree.pair(value) else {
                throw record.error("a cas needs [old new]")
            }
            let expected = try self.symbols.optional(pair.first, in: record)
            let new = try self.symbols.optional(pair.second, in: record)
            return ValueStep(.cas, key: key, value: new, expected: expected)
        case .txn, .add: throw call.misplaced(among: "registers")
        }
    }
}
