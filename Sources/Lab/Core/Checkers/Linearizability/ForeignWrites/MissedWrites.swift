import Histories

/// Finds a response that lacks an acknowledged write, whatever the requests of unknown outcome did.
///
/// The replay finds these too, but only after it has tried those requests at every foreign revision,
/// which can exceed its bound.
struct MissedWrites {
    private struct Write {
        var revision: Int64
        var operation: OperationID
        /// The number of acknowledged puts of the key up to and including this write.
        var puts: Int64
        var isPut: Bool
    }

    private let history: History
    private let keySpace: KeySpace
    private let wording: Wording
    /// The acknowledged writes of each key, in order of revision.
    private var writes: [[Write]]
    /// Whether a lease or a request of unknown outcome may have deleted each key.
    private var mayVanish: [Bool]

    /// - Parameters:
    ///   - history: The history.
    ///   - keySpace: Its keys.
    ///   - acknowledged: Its acknowledged writes, in order of revision.
    init(of history: History, _ keySpace: KeySpace, acknowledged: [Int32]) {
        self.history = history
        self.keySpace = keySpace
        self.wording = Wording(history: history)
        self.writes = Array(repeating: [], count: keySpace.count)
        self.mayVanish = Array(repeating: false, count: keySpace.count)
        for id in acknowledged { self.add(Int(id)) }
        for case .put(let key, _, let lease, _) in history.steps where lease != 0 {
            self.mayVanish[keySpace.rank(key)] = true
        }
        for operation in history.operations where operation.outcome == .info {
            for position in [operation.success, operation.failure].joined() {
                guard case .delete(let key, let end, _) = history.steps[position] else { continue }
                for rank in keySpace.ranks(key, to: end) { self.mayVanish[rank] = true }
            }
        }
    }

    private mutating func add(_ id: OperationID) {
        let operation = self.history.operations[id]
        for step in self.history.steps[Classification.branch(operation)] {
            let (ranks, isPut): (Range<Int>, Bool) =
                switch step {
                case .range: (0..<0, false)
                case .put(let key, _, _, _): (self.keySpace.ranks(key, to: nil), true)
                case .delete(let key, let end, _): (self.keySpace.ranks(key, to: end), false)
                }
            for rank in ranks {
                let puts = (self.writes[rank].last?.puts ?? 0) + (isPut ? 1 : 0)
                self.writes[rank].append(
                    Write(revision: operation.revision, operation: id, puts: puts, isPut: isPut)
                )
            }
        }
    }

    var violation: Violation? {
        for (id, operation) in self.history.operations.enumerated() where operation.isEvidence {
            let wrote = Classification.wrote(operation, of: self.history)
            let steps = self.history.steps[Classification.branch(operation)]
            for (step, result) in zip(steps, self.history.results[operation.results]) {
                var revision = operation.revision - (wrote ? 1 : 0)
                let returned = self.history.keyValues[result.keyValues]
                if case .range(let range) = step {
                    if range.revision > 0 { revision = min(revision, range.revision) }
                    if !wrote, let found = self.absent(from: returned, range, id, at: revision) {
                        return found
                    }
                }
                for keyValue in returned {
                    if let found = self.outdated(keyValue, id, at: revision) { return found }
                }
            }
        }
        return nil
    }

    /// The last acknowledged write of a key up to a revision.
    private func last(of rank: Int, through revision: Int64) -> Write? {
        self.writes[rank][..<self.writes[rank].countInFront { $0.revision <= revision }].last
    }

    /// A key-value that is older than an acknowledged write, or whose version omits one.
    private func outdated(_ got: KeyValue, _ id: OperationID, at revision: Int64) -> Violation? {
        let rank = self.keySpace.rank(got.key)
        var what: String { "returned \(self.wording.keyValue(got)) at revision \(revision)" }
        if let write = self.last(of: rank, through: revision), write.revision > got.modRevision {
            return self.violation(id, what, missing: write)
        }
        guard got.createRevision > 0, let write = self.last(of: rank, through: got.modRevision)
        else { return nil }
        let puts = write.puts - (self.last(of: rank, through: got.createRevision - 1)?.puts ?? 0)
        guard puts > 0, puts > got.version, !self.history.lacksVersions else { return nil }
        return Violation(
            .lostWrite,
            "\(self.wording.name(id)) \(what), but \(puts) writes of that key were acknowledged "
                + "between those revisions.",
            witness: [id],
            in: self.history
        )
    }

    /// A key that a read omits, although nothing can have deleted it.
    private func absent(
        from returned: ArraySlice<KeyValue>,
        _ range: RangeStep,
        _ id: OperationID,
        at revision: Int64
    ) -> Violation? {
        guard range.limit == 0, !range.countOnly else { return nil }
        let present = Set(returned.map { self.keySpace.rank($0.key) })
        for rank in self.keySpace.ranks(range.key, to: range.rangeEnd)
        where !self.mayVanish[rank] && !present.contains(rank) {
            guard let write = self.last(of: rank, through: revision), write.isPut else { continue }
            let key = self.wording.text(self.keySpace.keys[rank])
            return self.violation(
                id,
                "did not return \(key) at revision \(revision)",
                missing: write
            )
        }
        return nil
    }

    private func violation(_ id: OperationID, _ what: String, missing write: Write) -> Violation {
        Violation(
            .lostWrite,
            "\(self.wording.name(id)) \(what), but \(self.wording.name(write.operation)) "
                + "\(write.isPut ? "wrote" : "deleted") that key at revision \(write.revision).",
            witness: [write.operation, id],
            in: self.history
        )
    }
}
