import Histories

/// Finds transactions of which the final reads have an append to one key, and lack one to another.
struct PartialCommits {
    private typealias Read = FinalElements.Read
    private typealias Append = (key: Symbol, element: Symbol, reads: [Read])

    /// The keys of all such transactions, of which some may have committed between two final reads.
    private(set) var keys: Set<Symbol> = []
    /// The evidence of the first for which that is ruled out.
    private(set) var violation: Violation?

    private let history: History

    /// `converged` has the last final read through each member, for the keys on which they agree.
    init(of history: History, converged: [Symbol: [FinalElements.Read]]) {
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

    /// A member must show the one append before it misses the other, or it may only have been behind.
    private func proof(_ id: OperationID, kept: Append, missing: Append) -> Violation? {
        guard Set(kept.reads.map(\.member)) == Set(missing.reads.map(\.member)) else { return nil }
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

    /// The last operation that returned another's append before a final read, through the same member.
    private func read(of append: Append, before final: Read) -> OperationID? {
        let operations = self.history.operations
        return operations.indices.last { id in
            let operation = operations[id]
            guard operation.outcome == .ok, operation.member == final.member else { return false }
            var steps = self.history.valueSteps(of: operation)
            if id == final.id {
                steps = steps.prefix { $0.key != final.key }
            } else if operation.ret >= operations[final.id].call {
                return false
            }
            if steps.contains(where: { $0.key == append.key && $0.value == append.element }) {
                return false
            }
            return steps.indices.contains {
                steps[$0].key == append.key
                    && self.history.values(ofStep: $0).contains(append.element)
            }
        }
    }
}
