package import Histories

/// Counts the duplicated, unexpected and stale elements of sets, for runs and for imported histories.
package struct SetCheck: Sendable {
    private typealias Add = (element: Symbol, id: OperationID)

    /// The elements that were read although no add can have taken effect.
    package private(set) var unexpected = 0
    /// The other elements that a read has missed after their add or an earlier read had returned.
    package private(set) var stale = 0
    /// The elements that one read returned more than once.
    package private(set) var duplicated = 0
    /// The evidence of one element of each kind, from the workload if possible.
    package private(set) var duplicate: Violation?
    private var invention: Violation?
    private var staleRead: Violation?

    private let history: History

    /// The elements of the `lost` adds do not count as stale too.
    package init(of history: History, lost: Set<OperationID>) {
        self.history = history
        var adds: [Symbol: [Add]] = [:]
        var reads: [Symbol: [OperationID]] = [:]
        var canaryKeys: Set<Symbol> = []
        for (id, operation) in history.operations.enumerated() {
            guard let step = history.valueSteps(of: operation).first else { continue }
            if operation.isCanary { canaryKeys.insert(step.key) }
            if let element = step.value {
                if operation.outcome != .fail { adds[step.key, default: []].append((element, id)) }
            } else if operation.outcome == .ok {
                reads[step.key, default: []].append(id)
            }
        }
        let keys = reads.keys.sorted { $0.index < $1.index }
        for key in keys.filter({ !canaryKeys.contains($0) }) + keys.filter(canaryKeys.contains) {
            let invented = self.countUnexpected(adds[key] ?? [], reads[key] ?? [])
            let others = (adds[key] ?? []).filter {
                !invented.contains($0.element) && !lost.contains($0.id)
            }
            self.countStale(others, reads[key] ?? [])
            self.countDuplicated(reads[key] ?? [])
        }
    }

    /// One violation of each kind that is not allowed.
    ///
    /// Nothing allows an unexpected element.
    package func violations(allowingStaleReads: Bool, allowingDuplicates: Bool) -> [Violation] {
        [
            allowingDuplicates ? nil : self.duplicate, self.invention,
            allowingStaleReads ? nil : self.staleRead,
        ].compactMap(\.self)
    }

    private mutating func countDuplicated(_ reads: [OperationID]) {
        let wording = Wording(history: self.history)
        var lastReads: [Symbol: OperationID] = [:]
        var repeated: Set<Symbol> = []
        for id in reads {
            for element in self.history.values(of: self.history.operations[id]) {
                let previous = lastReads.updateValue(id, forKey: element)
                guard previous == id else { continue }
                repeated.insert(element)
                guard self.duplicate == nil else { continue }
                self.duplicate = Violation(
                    name: IsolationAnomaly.duplicate.rawValue,
                    sentence: "A read of a set returned an element more than once.",
                    detail: "\(wording.text(element)) is repeated in \(wording.operation(id)).",
                    witness: [id]
                )
            }
        }
        self.duplicated += repeated.count
    }

    /// Returns the unexpected elements of one set.
    private mutating func countUnexpected(_ adds: [Add], _ reads: [OperationID]) -> Set<Symbol> {
        let operations = self.history.operations
        let calls = Dictionary(
            adds.map { ($0.element, operations[$0.id].call) },
            uniquingKeysWith: min
        )
        var invented: Set<Symbol> = []
        for id in reads {
            for element in self.history.values(of: operations[id]) {
                if let call = calls[element], call <= operations[id].ret { continue }
                invented.insert(element)
                if self.invention == nil {
                    self.invention = self.history.invention(of: element, by: id)
                }
            }
        }
        self.unexpected += invented.count
        return invented
    }

    private mutating func countStale(_ adds: [Add], _ reads: [OperationID]) {
        let operations = self.history.operations
        let wording = Wording(history: self.history)
        let contents = reads.map {
            (id: $0, elements: Set(self.history.values(of: operations[$0])))
        }
        for (element, add) in adds {
            var proofs = contents.filter { $0.elements.contains(element) }.map(\.id)
            if operations[add].outcome == .ok { proofs.append(add) }
            guard let proof = proofs.min(by: { operations[$0].ret < operations[$1].ret }),
                let miss = contents.first(where: {
                    operations[$0.id].call > operations[proof].ret && !$0.elements.contains(element)
                })
            else { continue }
            self.stale += 1
            guard self.staleRead == nil else { continue }
            self.staleRead = Violation(
                name: Violation.Kind.staleRead.rawValue,
                sentence: "A read of a set missed an element that was already in it.",
                detail:
                    "\(wording.text(element)) was in the set after \(wording.operation(proof)), but is missing from \(wording.operation(miss.id)).",
                witness: [proof, miss.id]
            )
        }
    }
}
