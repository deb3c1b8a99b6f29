package import Histories

/// Counts the lost, unexpected and stale elements of a system's sets.
package struct SetCheck: Sendable {
    /// The acknowledged adds that every final read misses; nil if a set has no final read.
    package private(set) var lost: [OperationID]? = []
    /// The elements that were read although no add can have taken effect.
    package private(set) var unexpected = 0
    /// The other elements that a read has missed after their add or an earlier read had returned.
    package private(set) var stale = 0
    /// The evidence of the first element of each kind.
    package private(set) var loss: Violation?
    package private(set) var invention: Violation?
    package private(set) var staleRead: Violation?

    init(of history: History) {
        var adds: [Symbol: [(element: Symbol, id: OperationID)]] = [:]
        var reads: [Symbol: [OperationID]] = [:]
        for (id, operation) in history.operations.enumerated() {
            switch history.steps[operation.success].first {
            case .put(let key, let element, _, _): adds[key, default: []].append((element, id))
            case .range(let range) where operation.outcome == .ok:
                reads[range.key, default: []].append(id)
            default: break
            }
        }
        var isComplete = true
        for key in Set(adds.keys).union(reads.keys).sorted(by: { $0.index < $1.index }) {
            isComplete = self.check(adds[key] ?? [], reads[key] ?? [], of: history) && isComplete
        }
        self.lost?.sort()
        if !isComplete, self.lost == [] { self.lost = nil }
    }

    /// Checks one set, and returns whether all of its acknowledged adds had a final read.
    private mutating func check(
        _ adds: [(element: Symbol, id: OperationID)],
        _ reads: [OperationID],
        of history: History
    ) -> Bool {
        let (operations, wording) = (history.operations, Wording(history: history))
        let contents = reads.map { (id: $0, elements: Set(history.values(of: operations[$0]))) }
        let finals = contents.filter { history.labels[Int(operations[$0.id].label)] == "final" }
        let calls = Dictionary(
            adds.filter { operations[$0.id].outcome != .fail }.map {
                ($0.element, operations[$0.id].call)
            },
            uniquingKeysWith: min
        )
        var invented: Set<Symbol> = []
        for id in reads {
            for element in history.values(of: operations[id])
            where calls[element] ?? .max > operations[id].ret && invented.insert(element).inserted {
                self.unexpected += 1
                self.invention = self.invention ?? history.invention(of: element, by: id)
            }
        }
        var isComplete = true
        for (element, add) in adds where !invented.contains(element) {
            let isAcknowledged = operations[add].outcome == .ok
            let isOfLoad =
                operations[add].process < History.firstFinalReadProcess || operations[add].isCanary
            if isAcknowledged, isOfLoad, finals.isEmpty { isComplete = false }
            if isAcknowledged, let final = finals.first,
                operations[add].ret <= operations[final.id].call,
                !finals.contains(where: { $0.elements.contains(element) })
            {
                self.lost?.append(add)
                guard add < self.loss?.witness.first ?? .max else { continue }
                self.loss = Violation(
                    name: Violation.Kind.lostWrite.rawValue,
                    sentence: "Acknowledged writes are missing from the final reads.",
                    detail:
                        "The first is \(wording.operation(add)). It is missing from \(wording.operation(final.id)).",
                    witness: [add, final.id]
                )
                continue
            }
            let proofs =
                contents.filter { $0.elements.contains(element) }.map(\.id)
                + (isAcknowledged ? [add] : [])
            guard let proof = proofs.min(by: { operations[$0].ret < operations[$1].ret }),
                let miss = contents.first(where: {
                    operations[$0.id].call > operations[proof].ret && !$0.elements.contains(element)
                })
            else { continue }
            self.stale += 1
            self.staleRead =
                self.staleRead
                ?? Violation(
                    name: Violation.Kind.staleRead.rawValue,
                    sentence: "A read of a set missed an element that was already in it.",
                    detail:
                        "\(wording.text(element)) was in the set after \(wording.operation(proof)), but is missing from \(wording.operation(miss.id)).",
                    witness: [proof, miss.id]
                )
        }
        return isComplete
    }
}
