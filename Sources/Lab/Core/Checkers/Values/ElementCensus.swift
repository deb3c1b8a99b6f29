package import Histories

/// The fate of each element of the sets in a history without designated final reads.
package struct ElementCensus: LostElements {
    struct Element: Hashable {
        let key: Symbol
        let value: Symbol
    }

    /// An element that was acknowledged or read, by `proof`, before the last read began and missed it.
    typealias Loss = (element: Element, write: OperationID, proof: OperationID, read: OperationID)

    /// Of the reads that returned an element, the first to end and the last to begin.
    private typealias Sightings = (first: OperationID, last: OperationID)

    private(set) var losses: [Loss] = []
    /// The number of writes whose element is in the last read of its key.
    private(set) var stable = 0
    /// The number of acknowledged writes that the last read neither follows nor contains.
    private(set) var unchecked = 0

    private let wording: Wording
    private var sightings: [Element: Sightings] = [:]
    private var lastReads: [Symbol: OperationID] = [:]

    /// The operations must be in order of their calls.
    package init(of history: History) {
        self.wording = Wording(history: history)
        for (id, operation) in history.operations.enumerated() where operation.outcome == .ok {
            let steps = history.valueSteps(of: operation)
            for index in steps.indices where !steps[index].verb.isWrite {
                self.takeRead(id, step: index, key: steps[index].key, in: history)
            }
        }
        for (id, operation) in history.operations.enumerated() where operation.outcome != .fail {
            for step in history.valueSteps(of: operation) {
                guard let value = step.value else { continue }
                self.takeWrite(
                    id,
                    of: Element(key: step.key, value: value),
                    among: history.operations
                )
            }
        }
    }

    private mutating func takeRead(_ id: OperationID, step: Int, key: Symbol, in history: History) {
        self.lastReads[key] = id
        for value in history.values(ofStep: step) {
            let element = Element(key: key, value: value)
            let earlier = self.sightings[element]
            var first = earlier?.first ?? id
            if history.operations[id].ret < history.operations[first].ret { first = id }
            self.sightings[element] = (first, id)
        }
    }

    private mutating func takeWrite(
        _ id: OperationID,
        of element: Element,
        among operations: [Operation]
    ) {
        let seen = self.sightings[element]
        let lastRead = self.lastReads[element.key]
        if let seen, seen.last == lastRead {
            self.stable += 1
            return
        }
        func follows(_ read: OperationID?, _ other: OperationID) -> Bool {
            guard let read, operations[other].outcome == .ok else { return false }
            return operations[other].ret < operations[read].call
        }
        let proofs = [id, seen?.first].compactMap(\.self)
        if let lastRead, let proof = proofs.first(where: { follows(lastRead, $0) }) {
            self.losses.append((element, id, proof, lastRead))
        } else if operations[id].outcome == .ok {
            self.unchecked += 1
        }
    }
}

extension ElementCensus {
    package var lost: [OperationID] { self.losses.map(\.write) }

    package var loss: Violation? {
        self.losses.first.map {
            Violation(
                name: Violation.Kind.lostWrite.rawValue,
                sentence: "Elements that were in a set are missing from its last read.",
                detail:
                    "\(self.wording.text($0.element.value)) was in the set after \(self.wording.operation($0.proof)), but is missing from \(self.wording.operation($0.read)).",
                witness: [$0.proof, $0.read]
            )
        }
    }

    package var doubt: Undecided? {
        if self.unchecked > 0 {
            return Undecided(
                .noFinalRead,
                "No read succeeded after \(self.unchecked) of the acknowledged adds, so their loss cannot be detected. End the test by reading every set."
            )
        }
        guard self.stable == 0, self.losses.isEmpty else { return nil }
        return Undecided(.tooFewOperations, "No add to a set was acknowledged.")
    }
}
