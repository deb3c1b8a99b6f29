import Histories

/// Separates the keys that clients write from the keys of the Lock and Election services.
///
/// The services write at revisions that their responses do not show. For the clients' keys these are
/// foreign writes, so the sweep can replay a history without the services' keys.
struct ClientKeys {
    private let history: History
    private let keySpace: KeySpace
    /// Whether each key, by rank, belongs to a lock or election.
    private let isService: [Bool]

    init(of history: History) {
        let names = Set(history.lockCalls.map(\.name))
        self.history = history
        self.keySpace = KeySpace(of: history)
        self.isService = self.keySpace.keys.map { key in
            history.lockName(of: key).map(names.contains) ?? false
        }
    }

    func isServiceKey(_ key: Symbol) -> Bool { self.isService[self.keySpace.rank(key)] }

    func contains(_ key: Symbol, in range: RangeStep) -> Bool {
        self.keySpace.ranks(range.key, to: range.rangeEnd).contains(self.keySpace.rank(key))
    }

    /// The sweep's report on the clients' keys.
    func sweep(options: SweepOptions) -> SweepReport {
        var own = self.history
        own.hasForeignWrites = true
        (own.lockCalls, own.watches, own.watchBatches, own.watchEvents) = ([], [], [], [])
        let usesLeases = own.steps.contains {
            if case .put(_, _, let lease, _) = $0 { lease != 0 } else { false }
        }
        if !usesLeases { own.leaseCalls = [] }
        for (id, operation) in self.history.operations.enumerated() {
            if operation.kind == .lock || operation.kind == .lease && !usesLeases {
                own.operations[id] = Operation(
                    process: operation.process,
                    member: operation.member,
                    label: 0,
                    call: operation.call
                )
            } else if operation.outcome != .fail {
                guard self.isSeparable(operation) else {
                    let sentence =
                        "Cannot check the values of keys: operation \(id) may depend on the keys of a "
                        + "lock or election."
                    return SweepReport(
                        verdict: .unknown(Undecided(sentence: sentence, operations: [id]))
                    )
                }
                self.removeComparisons(from: id, in: &own)
                self.removeResults(of: operation, in: &own)
            }
        }
        return RevisionSweep.check(own, options: options)
    }

    private func isSeparable(_ operation: Operation) -> Bool {
        let compares = self.history.allCompares(of: operation).map { self.history.comparisons[$0] }
        if compares.contains(where: { $0.rangeEnd != nil }) { return false }
        let isFenced = compares.contains { self.isServiceKey($0.key) }
        if isFenced, self.history.nestedCall(of: operation) != nil { return false }
        return [operation.success, operation.failure].joined().allSatisfy { position in
            let isBranchUnknown =
                isFenced && operation.outcome == .info && operation.failure.contains(position)
            return switch self.history.steps[position] {
            case .range(let range):
                range.limit == 0 && !range.countOnly
                    || range.rangeEnd == nil && !self.isServiceKey(range.key)
            case .put(let key, _, _, _), .delete(let key, nil, _):
                !self.isServiceKey(key) && !isBranchUnknown
            case .delete: false
            }
        }
    }

    private func removeComparisons(from id: OperationID, in own: inout History) {
        let operation = own.operations[id]
        let kept = self.history.comparisons[operation.compares].filter {
            !self.isServiceKey($0.key)
        }
        guard kept.count < operation.compares.count else { return }
        let start = own.comparisons.count
        if operation.succeeded { own.comparisons += kept }
        own.operations[id].compares = start..<own.comparisons.count
        own.operations[id].success = Classification.branch(operation)
        own.operations[id].failure = 0..<0
        own.operations[id].succeeded = true
    }

    private func removeResults(of operation: Operation, in own: inout History) {
        for position in operation.results {
            let all = self.history.keyValues[self.history.results[position].keyValues]
            let start = own.keyValues.count
            own.keyValues += all.filter { !self.isServiceKey($0.key) }
            own.results[position].keyValues = start..<own.keyValues.count
            own.results[position].count &-= Int64(all.count - (own.keyValues.count - start))
        }
    }
}

extension History {
    /// The lock or election that a key would belong to: the services' keys are `NAME/LEASE`.
    func lockName(of key: Symbol) -> Symbol? {
        let bytes = self.symbols.bytes(of: key)
        guard let slash = bytes.lastIndex(of: UInt8(ascii: "/")) else { return nil }
        let isLease = bytes[(slash + 1)...].allSatisfy("-0123456789abcdef".utf8.contains)
        return isLease ? self.symbols.symbol(of: Array(bytes[..<slash])) : nil
    }
}
