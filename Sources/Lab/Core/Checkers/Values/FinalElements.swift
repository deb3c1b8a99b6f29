package import Histories

/// Compares the final reads of collections that only grow with the acknowledged writes, and with each other.
///
/// A run repeats its final reads, so only the last read of a key through each member counts.
package struct FinalElements: LostElements {
    /// Reads before a step that take the place of the final ones.
    ///
    /// The load goes on meanwhile, so only the writes that were acknowledged by `start` count.
    package struct Interim: Sendable {
        let step: String
        let start: Int64
        let time: ClosedRange<Int64>

        package init(step: String, start: Int64, time: ClosedRange<Int64>) {
            self.step = step
            self.start = start
            self.time = time
        }
    }

    struct Read {
        let id: OperationID
        let key: Symbol
        let member: Int16
        var elements: Set<Symbol>
    }

    private typealias Write = (id: OperationID, element: Symbol)

    /// The acknowledged writes with an element that all members lack, or the leader; ascending.
    package private(set) var lost: [OperationID] = []
    /// The evidence of the first lost write of the workload, or else of the canary.
    package private(set) var loss: Violation?
    /// A reason why the final reads do not show that all other writes have survived.
    package private(set) var doubt: Undecided?
    /// The keys for which the members differ, lack an acknowledged element, or have a part of a transaction.
    package private(set) var unsettledKeys: [Symbol] = []
    /// The acknowledged writes that no read has returned.
    package private(set) var unconfirmed: Set<OperationID> = []
    /// The evidence of a transaction of which all members have only a part.
    private(set) var partialCommit: Violation?

    private let history: History
    private let leader: Int16?
    private let interim: Interim?

    /// `leader` is the member that is known to have led during all final reads.
    package init(of history: History, leader: String? = nil, interim: Interim? = nil) {
        var writes: [Symbol: [Write]] = [:]
        var reads: [Symbol: [Read]] = [:]
        var canaryKeys: Set<Symbol> = []
        var readers: Set<Int16> = []
        let finalLabel = history.labels.firstIndex(
            of: interim == nil ? History.finalLabel : History.interimLabel
        )
        let lastAcknowledgement = interim?.start ?? .max
        for (id, operation) in history.operations.enumerated() {
            let isFinal =
                Int(operation.label) == finalLabel
                && interim?.time.contains(operation.call) != false
            if isFinal { readers.insert(operation.member) }
            guard operation.outcome == .ok else { continue }
            let isOfLoad = operation.process < History.firstFinalReadProcess || operation.isCanary
            let steps = history.valueSteps(of: operation)
            for (index, step) in zip(steps.indices, steps) {
                if operation.isCanary { canaryKeys.insert(step.key) }
                if let element = step.value {
                    if isOfLoad, operation.ret <= lastAcknowledgement {
                        writes[step.key, default: []].append((id, element))
                    }
                } else if isFinal {
                    let read = Read(
                        id: id,
                        key: step.key,
                        member: operation.member,
                        elements: Set(history.values(ofStep: index))
                    )
                    reads[step.key]?.removeAll { $0.member == read.member }
                    reads[step.key, default: []].append(read)
                }
            }
        }
        self.history = history
        self.interim = interim
        self.leader = readers.first { $0 >= 0 && history.members[Int($0)] == leader }
        var misses: [(write: OperationID, read: Read, isEverywhere: Bool)] = []
        let keys = Set(writes.keys).union(reads.keys).sorted { $0.index < $1.index }
        for key in keys.filter({ !canaryKeys.contains($0) }) + keys.filter(canaryKeys.contains) {
            misses += self.compare(key, writes[key] ?? [], reads[key] ?? [])
        }
        misses.sort { $0.write < $1.write }
        self.lost = Set(misses.map(\.write)).sorted()
        if let miss = misses.first(where: { !history.operations[$0.write].isCanary })
            ?? misses.first
        {
            self.loss = self.violation(miss.write, miss.read, isEverywhere: miss.isEverywhere)
        }
        if interim == nil { self.findPartialCommits(of: keys, reads, readerCount: readers.count) }
    }

    /// The words for one of its reads or all of them, such as "final read".
    private func term(for noun: String) -> String {
        self.interim.map { "\(noun) before \"\($0.step)\"" } ?? "final \(noun)"
    }

    private mutating func findPartialCommits(
        of keys: [Symbol],
        _ reads: [Symbol: [Read]],
        readerCount: Int
    ) {
        let partial = PartialCommits(
            of: self.history,
            converged: reads.filter { self.agree($0.value) },
            readerCount: readerCount
        )
        if partial.violation == nil, let key = keys.first(where: partial.keys.contains) {
            self.note(
                "The final reads have only a part of a transaction on \(self.text(key)), and do not show whether the rest follows."
            )
        }
        self.partialCommit = partial.violation
        self.unsettledKeys += keys.filter(partial.keys.subtracting(self.unsettledKeys).contains)
    }

    /// Whether the reads of a key are equal, and include the leader's if there is one.
    private func agree(_ reads: [Read]) -> Bool {
        reads.allSatisfy { $0.elements == reads[0].elements }
            && (self.leader == nil || reads.contains { $0.member == self.leader })
    }

    /// Returns the lost writes of one key, each with a read that misses it.
    private mutating func compare(
        _ key: Symbol,
        _ writes: [Write],
        _ reads: [Read]
    ) -> [(write: OperationID, read: Read, isEverywhere: Bool)] {
        var reads = reads
        if self.interim != nil {
            for index in reads.indices {
                reads[index].elements.formIntersection(writes.map(\.element))
            }
        }
        let unread = writes.filter { write in
            !reads.contains { $0.elements.contains(write.element) }
        }
        self.unconfirmed.formUnion(unread.map(\.id))
        guard let first = reads.first else {
            self.note(
                "No \(self.term(for: "read of \(self.text(key))")) succeeded, so lost writes cannot be detected."
            )
            return []
        }
        let leaderRead = reads.first { $0.member == self.leader }
        if let leader = self.leader, leaderRead == nil {
            self.note(
                "No \(self.term(for: "read of \(self.text(key))")) succeeded through the leader, \(self.name(leader))."
            )
        }
        let other = reads.first { $0.elements != first.elements }
        if let other {
            self.note(
                "The \(self.term(for: "reads of \(self.text(key))")) through \(self.name(first.member)) and \(self.name(other.member)) still differ, so a replica is far behind or has diverged."
            )
        }
        let start = self.history.operations[first.id].call
        let decisive = leaderRead.map { [$0] } ?? reads
        let lost = writes.filter { write in
            self.history.operations[write.id].ret <= start
                && !decisive.contains { $0.elements.contains(write.element) }
        }
        if other != nil || !lost.isEmpty { self.unsettledKeys.append(key) }
        return lost.map { write in
            (write.id, decisive[0], !reads.contains { $0.elements.contains(write.element) })
        }
    }

    private func violation(_ write: OperationID, _ read: Read, isEverywhere: Bool) -> Violation {
        let wording = Wording(history: self.history, shownKeys: [read.key])
        let place = isEverywhere ? "" : " through the leader, \(self.name(read.member))"
        var violation = Violation(
            name: Violation.Kind.lostWrite.rawValue,
            sentence:
                "Acknowledged writes are missing from the \(self.term(for: "reads"))\(place).",
            detail:
                "The first is \(wording.operation(write)). It is missing from \(wording.operation(read.id)).",
            witness: [write, read.id]
        )
        violation.keys = [read.key]
        return violation
    }

    private mutating func note(_ doubt: String) {
        if self.doubt == nil { self.doubt = Undecided(.noFinalRead, doubt) }
    }

    private func text(_ key: Symbol) -> String { Wording(history: self.history).text(key) }

    private func name(_ member: Int16) -> String {
        member >= 0 ? self.history.members[Int(member)] : "an unnamed member"
    }
}
