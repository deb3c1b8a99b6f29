import Histories

/// Makes violations out of what the rules found: their kind, what shows them and the witnesses.
struct Explanation: Sendable {
    let history: History
    let log: RevisionLog
    let keySpace: KeySpace
    private let wording: Wording

    init(_ history: History, _ log: RevisionLog, _ keySpace: KeySpace) {
        self.history = history
        self.log = log
        self.keySpace = keySpace
        self.wording = Wording(history: history)
    }

    func violation(_ mismatch: Mismatch) -> Violation {
        let id = mismatch.operation
        switch mismatch.detail {
        case .shape: return self.wrong(id, "returned results that do not match its steps")
        case .futureRead:
            return self.wrong(id, "read at a revision above its header revision")
        case .branch: return self.wrongBranch(id, mismatch.revision)
        case .count(let expected, let got):
            return self.wrong(
                id,
                "counted \(got) keys instead of \(expected) at revision \(mismatch.revision)"
            )
        case .more(let expected):
            return self.wrong(
                id,
                expected ? "omitted the flag for more keys" : "wrongly set the flag for more keys"
            )
        case .missing(let rank, let expected): return self.missing(id, rank, expected, mismatch)
        case .extra(let position, let expected), .differs(let position, let expected):
            return self.differs(id, self.history.keyValues[position], expected, mismatch)
        case .watchEvent(let position, let expected):
            return self.watchDiffers(self.history.watchEvents[position], expected)
        case .noWriter: return self.unexplained(mismatch.revision)
        }
    }

    /// A value that nobody can have written at its revision.
    func violation(_ orphan: PinMatcher.Orphan) -> Violation {
        let revision = self.log.gaps[orphan.gap]
        let witness = Int(orphan.pin.witness)
        let key = self.keySpace.keys[Int(orphan.pin.rank)]
        let value = orphan.pin.value ?? Symbol(index: 0)
        let seen =
            "\(self.wording.text(key)) = \(self.wording.text(value)), "
            + "written at revision \(revision)"
        let shown =
            witness < 0
            ? "a watch delivered \(seen)" : "\(self.wording.name(witness)) returned \(seen)"
        let showing = witness < 0 ? [] : [witness]
        let kind: Violation.Kind = witness < 0 ? .watchDiffers : .neverWritten
        guard let writer = self.writer(of: key, value) else {
            return self.violation(
                kind,
                "\(shown), but no request ever wrote that value.",
                witness: showing
            )
        }
        let names = self.wording.name(writer)
        let outcome = self.history.operations[writer].outcome
        return self.violation(
            outcome == .fail ? .failedTookEffect : kind,
            outcome == .fail
                ? "\(shown), but the only request with that value, \(names), definitely failed."
                : "\(shown), but \(names), which writes that value, did not create that revision.",
            witness: [writer] + showing.filter { $0 != writer }
        )
    }

    /// Two writes with one revision.
    func duplicate(_ first: OperationID, _ second: OperationID) -> Violation {
        self.violation(
            .duplicateRevision,
            "Two writes have revision \(self.history.operations[first].revision): "
                + "\(self.wording.name(first)) and \(self.wording.name(second)).",
            witness: [first, second]
        )
    }

    /// Two operations whose revisions contradict the order of time.
    func violation(_ breach: RealTimeRule.Breach, wrote: Bool) -> Violation {
        let earlier = self.writeMissed(by: breach.second) ?? breach.first
        let first = self.history.operations[earlier]
        let second = self.history.operations[breach.second]
        var kind: Violation.Kind = wrote ? .writeInThePast : .staleRead
        var ending = "returned an older revision"
        if wrote { ending = "wrote at the same or an older revision" }
        if Classification.wrote(first, of: self.history), second.revision < first.revision,
            !self.isKnownLater(first.revision, than: second.call)
        {
            kind = .lostWrite
            ending += ", and no later operation observed that write"
        }
        return self.violation(
            kind,
            "\(self.wording.name(earlier)) returned before "
                + "\(self.wording.name(breach.second)) was called, but the latter \(ending).",
            witness: [earlier, breach.second]
        )
    }

    /// The newest acknowledged write that had returned before a request was called whose answer is older.
    ///
    /// It says more than another answer that knew that write.
    private func writeMissed(by id: OperationID) -> OperationID? {
        let late = self.history.operations[id]
        var missed: OperationID?
        var newest = late.revision
        for (id, operation) in self.history.operations.enumerated()
        where operation.isEvidence && operation.ret < late.call && operation.revision > newest
            && Classification.wrote(operation, of: self.history)
        {
            (missed, newest) = (id, operation.revision)
        }
        return missed
    }

    /// One request that took effect twice.
    func repeated(_ operation: OperationID, _ first: Int, _ second: Int) -> Violation {
        if self.history.operations[operation].isLeaseEnd {
            return self.violation(
                .leaseSplit,
                "\(self.wording.name(operation)) deleted keys at revision "
                    + "\(self.log.gaps[first]) and more keys at revision "
                    + "\(self.log.gaps[second]).",
                witness: []
            )
        }
        return self.violation(
            .duplicateExecution,
            "\(self.wording.name(operation)) took effect at revision "
                + "\(self.log.gaps[first]) and again at revision \(self.log.gaps[second]).",
            witness: [operation]
        )
    }

    /// A revision that no request can have made.
    func unexplained(_ revision: Int) -> Violation {
        let shower = self.shower(of: revision)
        let seen = shower.map { "\(self.wording.name($0))" } ?? "A watch"
        return self.violation(
            .unexplainedRevision,
            "\(seen) shows that revision \(revision) exists, "
                + "but no request called by then can have created it.",
            witness: shower.map { [$0] } ?? []
        )
    }

    /// A request that alone fits a gap and was called too late for it.
    func tooLate(_ operation: OperationID, _ revision: Int) -> Violation {
        guard let shower = self.shower(of: revision) else { return self.unexplained(revision) }
        return self.violation(
            .writeInThePast,
            "\(self.wording.name(operation)) took effect at revision \(revision), "
                + "but \(self.wording.name(shower)) had observed that revision before the request was called.",
            witness: [shower, operation]
        )
    }
}

extension Explanation {
    private func wrong(
        _ id: OperationID,
        _ what: String,
        because other: OperationID? = nil,
        as kind: Violation.Kind = .wrongAnswer
    ) -> Violation {
        self.violation(
            kind,
            "\(self.wording.name(id)) \(what).",
            witness: other.map { $0 == id ? [id] : [$0, id] } ?? [id]
        )
    }

    private func violation(
        _ kind: Violation.Kind,
        _ detail: String,
        witness: [OperationID]
    ) -> Violation {
        Violation(kind, detail, witness: witness, in: self.history)
    }

    private func wrongBranch(_ id: OperationID, _ revision: Int) -> Violation {
        let operation = self.history.operations[id]
        if self.history.nestedCall(of: operation) != nil {
            return self.wrong(
                id,
                "took branches that its comparisons, including the nested ones, do not select at revision \(revision)"
            )
        }
        let said = operation.succeeded ? "true" : "false"
        var writer: OperationID?
        if let first = operation.compares.first {
            let key = self.history.comparisons[first].key
            let ranks = self.keySpace.ranks(key, to: nil)
            let bound = Classification.wrote(operation, of: self.history) ? revision - 1 : revision
            writer = self.lastWriter(of: ranks.lowerBound, through: bound)
        }
        let after = writer.map { " after \(self.wording.name($0))" } ?? ""
        return self.wrong(
            id,
            "reported its comparison as \(said), but at revision \(revision) it was "
                + (operation.succeeded ? "false" : "true") + after,
            because: writer
        )
    }

    private func missing(
        _ id: OperationID,
        _ rank: Int,
        _ expected: KeyState,
        _ mismatch: Mismatch
    ) -> Violation {
        let key = self.keySpace.keys[rank]
        let writer = self.knownWriter(at: expected.mod)
        let what =
            "did not return \(self.wording.text(key)) at revision \(mismatch.revision), but "
            + self.wording.state(key, expected)
        guard let writer else { return self.wrong(id, what) }
        return self.wrong(
            id,
            "\(what), written by \(self.wording.name(writer))",
            because: writer,
            as: .lostWrite
        )
    }

    private func differs(
        _ id: OperationID,
        _ got: KeyValue,
        _ expected: KeyState,
        _ mismatch: Mismatch
    ) -> Violation {
        let what =
            "returned \(self.wording.keyValue(got)) at revision \(mismatch.revision), but "
            + self.wording.state(got.key, expected)
        let claimed = self.knownWriter(at: got.modRevision)
        if let claimed, !self.puts(claimed, got.key, got.value) {
            return self.wrong(
                id,
                "\(what); revision \(got.modRevision) was created by "
                    + self.wording.name(claimed),
                because: claimed,
                as: .neverWritten
            )
        }
        guard let writer = self.knownWriter(at: expected.mod) else {
            return self.wrong(id, what, because: claimed)
        }
        let isLost = expected.exists && expected.mod > got.modRevision
        return self.wrong(
            id,
            "\(what), written by \(self.wording.name(writer))",
            because: writer,
            as: isLost ? .lostWrite : .wrongAnswer
        )
    }

    private func watchDiffers(_ event: WatchEvent, _ expected: KeyState) -> Violation {
        let got = event.keyValue
        let writer = self.knownWriter(at: got.modRevision)
        let shown =
            event.isDelete
            ? "the deletion of \(self.wording.text(got.key)) at revision \(got.modRevision)"
            : self.wording.keyValue(got)
        let made = writer.map { ", written by \(self.wording.name($0))" } ?? ""
        return self.violation(
            .watchDiffers,
            "A watch delivered \(shown), but according to the reads and writes "
                + "\(self.wording.state(got.key, expected)) at that revision\(made).",
            witness: writer.map { [$0] } ?? []
        )
    }

    /// Whether an answer to a request called at or after a time shows a revision.
    private func isKnownLater(_ revision: Int64, than call: Int64) -> Bool {
        self.history.operations.contains {
            $0.isEvidence && $0.call >= call && $0.revision >= revision
        }
    }

    /// The answered operation that first showed that a revision had been made.
    private func shower(of revision: Int) -> OperationID? {
        var found: OperationID?
        for (id, operation) in self.history.operations.enumerated()
        where operation.isEvidence && operation.revision >= Int64(revision) {
            if found == nil || operation.ret < self.history.operations[found ?? id].ret {
                found = id
            }
        }
        return found
    }

    private func knownWriter(at revision: Int64) -> OperationID? {
        guard revision > 1, revision <= Int64(self.log.highest) else { return nil }
        let id = self.log.writers[Int(revision)]
        return id == RevisionLog.noWriter ? nil : Int(id)
    }

    /// The last answered write that certainly touched a key, up to a revision.
    private func lastWriter(of rank: Int, through revision: Int) -> OperationID? {
        for candidate in stride(from: min(revision, self.log.highest), to: 1, by: -1) {
            let id = self.log.writers[candidate]
            if id != RevisionLog.noWriter, self.touches(Int(id), rank) { return Int(id) }
        }
        return nil
    }

    private func touches(_ id: OperationID, _ rank: Int) -> Bool {
        Classification.branch(self.history.operations[id]).contains { position in
            switch self.history.steps[position] {
            case .range: false
            case .put(let key, _, _, _): self.keySpace.rank(key) == rank
            case .delete(let key, let end, _): self.keySpace.ranks(key, to: end).contains(rank)
            }
        }
    }

    private func puts(_ id: OperationID, _ key: Symbol, _ value: Symbol) -> Bool {
        Classification.branch(self.history.operations[id]).contains { position in
            if case .put(key, value, _, _) = self.history.steps[position] { true } else { false }
        }
    }

    /// A request that would write a value: a failed one last, for others may have.
    private func writer(of key: Symbol, _ value: Symbol) -> OperationID? {
        var failed: OperationID?
        for (id, operation) in self.history.operations.enumerated() {
            for branch in [operation.success, operation.failure] {
                for position in branch {
                    guard case .put(key, value, _, _) = self.history.steps[position] else {
                        continue
                    }
                    if operation.outcome != .fail { return id }
                    failed = failed ?? id
                }
            }
        }
        return failed
    }
}
