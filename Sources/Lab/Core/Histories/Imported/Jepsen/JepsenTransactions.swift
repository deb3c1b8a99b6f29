/// Jepsen's transactions that append to lists and read them.
struct JepsenTransactions: JepsenModel {
    private static let form =
        "a transaction must be a list of [append key element] and [r key list]"

    private var history = History(importing: "append")
    /// Filled directly, which saves the arrays of a `ValueAnswer` for each transaction.
    private var columns = ValueColumns()
    private var symbols = JepsenSymbols()

    mutating func invoke(_ call: JepsenCall, _ record: JepsenRecord) throws(ImportError) {
        guard call.function == .txn else { throw call.misplaced(among: "transactions") }
        self.history.operations.reserveAhead()
        self.columns.steps.reserveAhead()
        self.columns.results.reserveAhead()
        let start = self.columns.steps.count
        var rest = try Self.items(of: record)
        while let item = record.tree.next(in: &rest) {
            let (step, _) = try self.step(item, in: record)
            self.columns.steps.append(step)
            self.columns.results.append(Extent())
        }
        self.columns.calls.append(Extent(start..<self.columns.steps.count))
        _ = self.history.invoke(.values, Int64(call.id), call.process, -1, 0, at: call.index)
    }

    mutating func complete(
        _ call: JepsenCall,
        _ record: JepsenRecord,
        outcome: Outcome,
        at index: Int64
    ) throws(ImportError) {
        self.history.complete(call.id, outcome: outcome, error: 0, at: index)
        guard outcome == .ok else { return }
        self.history.operations[call.id].succeeded = true
        var rest = try Self.items(of: record)
        for position in self.columns.calls[call.id].range {
            guard let item = record.tree.next(in: &rest) else { throw Self.mismatch(call, record) }
            let (step, result) = try self.step(item, in: record)
            guard step == self.columns.steps[position] else { throw Self.mismatch(call, record) }
            guard step.value == nil else { continue }
            guard let result else { throw record.error(Self.form) }
            let start = self.columns.returned.count
            try self.symbols.append(
                elementsOf: result,
                in: record,
                isOrdered: true,
                to: &self.columns.returned
            )
            self.columns.results[position] = Extent(start..<self.columns.returned.count)
        }
        guard rest.isEmpty else { throw Self.mismatch(call, record) }
    }

    mutating func finish() -> History {
        let calls = self.columns.calls
        self.history.operations.removeAll { calls[Int($0.argument)].range.isEmpty }
        self.columns.hasTransactions = !self.columns.steps.isEmpty
        self.history.valueColumns = self.columns
        self.history.symbols = self.symbols.table
        self.history.imported?.warning = self.symbols.warning
        return self.history
    }

    private static func items(of record: JepsenRecord) throws(ImportError) -> Range<EDNTree.Value> {
        guard record.tree.kind(record.value) == .list else { throw record.error(Self.form) }
        return record.tree.range(record.value)
    }

    private static func mismatch(_ call: JepsenCall, _ completion: JepsenRecord) -> ImportError {
        completion.error("the steps differ from those of the invocation in line \(call.line)")
    }

    /// A step with its third part, which the invocation of a read may lack.
    private mutating func step(
        _ item: EDNTree.Value,
        in record: JepsenRecord
    ) throws(ImportError) -> (ValueStep, EDNTree.Value?) {
        var parts = record.tree.items(ofList: item)
        guard let verb = record.tree.next(in: &parts) else { throw record.error(Self.form) }
        let name = record.tree.name(verb)
        guard name == .appendStep || name == .readStep else {
            let model = name == .writeStep ? " of the models rw-register and long-fork" : ""
            throw record.unsupported(
                "the step \(record.tree.quoted(verb))\(model) is not supported, only append and r"
            )
        }
        guard let second = record.tree.next(in: &parts) else { throw record.error(Self.form) }
        let third = record.tree.next(in: &parts)
        guard parts.isEmpty else { throw record.error(Self.form) }
        let key = try self.symbols.symbol(second, as: .key, in: record)
        if name == .readStep { return (ValueStep(.readList, key: key), third) }
        guard let third else { throw record.error(Self.form) }
        let element = try self.symbols.symbol(third, in: record)
        return (ValueStep(.append, key: key, value: element), third)
    }
}

extension Array {
    /// Grows a nearly full array eightfold, by at most 256 MiB.
    ///
    /// Unused capacity takes no memory, while each copy takes time.
    fileprivate mutating func reserveAhead() {
        guard self.capacity - self.count < 64 else { return }
        let added = Swift.min(7 * self.count + 64, (256 << 20) / MemoryLayout<Element>.stride)
        self.reserveCapacity(self.count + added)
    }
}
