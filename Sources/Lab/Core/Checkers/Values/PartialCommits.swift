import Histories

/// Finds transactions of which the final reads have an append to one key, and lack one to another.
struct PartialCommits {
    private typealias Read = FinalElements.Read
    private typealias Append = (key: Symbol, element: Symbol, reads: [Read])

    /// The nanoseconds for which a transaction must stay half applied, well within a run's repeated reads.
    private static let durationMin: Int64 = 5_000_000_000

    /// The keys of all such transactions, of which some may have committed between two final reads.
    private(set) var keys: Set<Symbol> = []
    /// The evidence of the first for which that is ruled out.
    private(set) var violation: Violation?

    private let history: History
    private let readerCount: Int

    /// `converged` has the last final read through each member, for the keys on which they agree.
    init(of history: History, converged: [Symbol: [FinalElements.Read]], readerCount: Int) {
        self.readerCount = readerCount
        self.history = history
        for (id, operation) in history.operations.enumerated() where operation.outcome != .fail {
            var present: [Append] = []
            var absent: [Append] = []
            for step in history.valueSteps(of: operation) where step.verb.isTransactional {
                guard let element = step.value, let reads = converged[step.key] else { continue }
                if reads[0].elements.contains(element) {
                    present.append((step.key, element, reads))
                } else {
                    absent.append((step.key, element, reads))
                }
            }
            for missing in absent {
                for kept in present where kept.key != missing.key {
                    self.keys.formUnion([kept.key, missing.key])
                    self.violation = self.violation ?? self.proof(id, kept: kept, missing: missing)
                }
            }
        }
    }

    /// All members must have answered, and one must miss an append long after it showed the other.
    private func proof(_ id: OperationID, kept: Append, missing: Append) -> Violation? {
        guard kept.reads.count == self.readerCount, missing.reads.count == self.readerCount else {
            return nil
        }
        for miss in missing.reads {
            guard let sighting = self.read(of: kept, before: miss) else { continue }
            let wording = Wording(history: self.history, shownKeys: [kept.key, missing.key])
            var violation = Violation(
                name: IsolationAnomaly.partialCommit.rawValue,
                sentence: IsolationAnomaly.partialCommit.headline,
                detail:
                    "Operation \(id) appended \(wording.text(kept.element)) to key \(wording.text(kept.key)), which operation \(sighting) read and all members have at the end. It also appended \(wording.text(missing.element)) to key \(wording.text(missing.key)), which they all lack afterwards, as in \(wording.operation(miss.id)).",
                witness: Set([id, sighting, miss.id]).sorted()
            )
            violation.keys = [kept.key, missing.key]
            return violation
        }
        return nil
    }

    /// The last final read that returned an append long before another one, through the same member.
    private func read(of append: Append, before final: Read) -> OperationID? {
        let operations = self.history.operations
        return operations.indices.last { id in
            let operation = operations[id]
            guard operation.outcome == .ok, operation.member == final.member,
                operation.label == operations[final.id].label,
                operation.ret + Self.durationMin <= operations[final.id].call
            else { return false }
            let steps = self.history.valueSteps(of: operation)
            return steps.indices.contains {
                steps[$0].key == append.key
                    && self.history.values(ofStep: $0).contains(append.element)
            }
        }
    }
}
