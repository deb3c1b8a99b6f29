/// Jepsen's reads, writes and compare-and-sets of registers.
struct JepsenRegisters: JepsenModel {
    private var history = ValueHistory()
    private var symbols = JepsenSymbols()
    private var keys = JepsenKeys(onlyKey: "register")
    private var failed: Set<OperationID> = []

    init(positionNoun: String) {
        self.history.positionNoun = positionNoun
        self.history.isInitialAssumed = true
    }

    mutating func invoke(_ call: JepsenCall, _ record: JepsenRecord) throws(ImportError) {
        let (key, action) = try self.request(of: call, record)
        self.history.operations.append(
            ValueOperation(
                source: Int(call.index),
                process: Int64(call.process),
                key: key,
                action: action,
                call: call.index,
                ret: .max
            )
        )
    }

    mutating func complete(
        _ call: JepsenCall,
        _ record: JepsenRecord,
        outcome: Outcome,
        at index: Int64
    ) throws(ImportError) {
        // A failed compare-and-set may have had any error, so it says nothing about the value.
        if outcome == .fail { self.failed.insert(call.id) }
        guard outcome == .ok else { return }
        var operation = self.history.operations[call.id]
        if call.function == .read {
            let result = try self.keys.result(record, of: call, key: operation.key, &self.symbols)
            operation.action = .read(try self.symbols.optional(result, in: record))
        } else if record.tree.kind(record.value) != .null {
            guard let repeated = try? self.request(of: call, record),
                repeated == (operation.key, operation.action)
            else { throw call.differs(from: record) }
        }
        if case .compareAndSet(let expected, let new, _) = operation.action {
            operation.action = .compareAndSet(expected: expected, new: new, answer: .matched)
        }
        operation.ret = index
        self.history.operations[call.id] = operation
    }

    mutating func finish() -> JepsenReader.Content {
        let count = self.history.operations.count
        if count > 0, self.history.operations.allSatisfy({ $0.ret == .max }) {
            return .init(history: .unanswered(count))
        }
        self.history.symbols = self.symbols.table
        self.history.removeUnanswered(alsoDropping: self.failed)
        self.history.resolveWritesOfNil()
        return .init(history: .registers(self.history), warning: self.symbols.warning)
    }

    private mutating func request(
        of call: JepsenCall,
        _ record: JepsenRecord
    ) throws(ImportError) -> (key: Symbol, action: ValueAction) {
        let (key, value) = try self.keys.split(record, of: call, &self.symbols)
        switch call.function {
        case .read: return (key, .read(nil))
        case .write:
            guard value != EDNTree.missing else { throw record.error("a write needs a value") }
            return (key, .write(try self.symbols.optional(value, in: record) ?? .writtenNil))
        case .cas:
            guard let pair = record.tree.pair(value) else {
                throw record.error("a cas needs [old new]")
            }
            let expected = try self.symbols.optional(pair.first, in: record)
            let new = try self.symbols.optional(pair.second, in: record) ?? .writtenNil
            return (key, .compareAndSet(expected: expected, new: new, answer: .unknown))
        case .txn, .add: throw call.misplaced(among: "registers")
        }
    }
}
