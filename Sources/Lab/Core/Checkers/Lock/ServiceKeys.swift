import Histories

/// Checks the responses that show, or fail to show, a key of the Lock or Election service.
struct ServiceKeys {
    /// The requests for one name with one lease.
    private struct Session {
        var acquisitions: [Operation] = []
        var proclamations: [Operation] = []
        var key: Symbol?
    }

    private let history: History
    private let keys: ClientKeys
    private let wording: Wording
    private var sessions: [Symbol: [Int64: Session]] = [:]
    private let holds: [Symbol: LockHold]
    /// The ends of each name's holds, by the time of the acquisition.
    private let holders: [RunningMaximum]
    /// The first acknowledged release of each held key.
    private var releases: [Symbol: Int64] = [:]

    init(of history: History, _ holds: [LockHold]) {
        self.history = history
        self.keys = ClientKeys(of: history)
        self.wording = Wording(history: history)
        self.holds = Dictionary(uniqueKeysWithValues: holds.map { ($0.key, $0) })
        self.holders = Dictionary(grouping: holds, by: \.name).sorted {
            $0.key.index < $1.key.index
        }.map { _, holds in
            RunningMaximum(
                holds.map { .init(time: $0.ret, value: $0.heldUntil, operation: $0.operation) }
            )
        }
        let byLease = Dictionary(grouping: holds, by: \.lease)
        for operation in history.operations {
            if let request = history.leaseCall(of: operation)?.request, request.action == .revoke {
                for hold in byLease[request.id] ?? [] { self.release(hold.key, by: operation) }
            }
            if let call = history.lockCall(of: operation) { self.note(call, operation) }
        }
    }

    private mutating func note(_ call: LockCall, _ operation: Operation) {
        switch call.action {
        case .lock, .campaign:
            self.sessions[call.name, default: [:]][call.lease, default: Session()].acquisitions
                .append(operation)
            if let key = call.answer?.key { self.sessions[call.name]?[call.lease]?.key = key }
        case .proclaim: self.sessions[call.name]?[call.lease]?.proclamations.append(operation)
        case .unlock, .resign:
            guard let key = call.key,
                call.action == .unlock || self.holds[key]?.fence == call.createRevision
            else { return }
            self.release(key, by: operation)
        case .leader: return
        }
    }

    private mutating func release(_ key: Symbol, by operation: Operation) {
        guard operation.outcome == .ok, self.holds[key]?.ret ?? .max < operation.call else {
            return
        }
        self.releases[key] = min(self.releases[key] ?? .max, operation.ret)
    }

    var violation: Violation? {
        let errors = Dictionary(
            uniqueKeysWithValues: self.history.rejections.map { ($0.id, $0.error) }
        )
        for (id, operation) in self.history.operations.enumerated() {
            var problem: String?
            if let call = self.history.lockCall(of: operation) {
                problem = self.problem(call, operation, errors[id])
            } else if operation.isEvidence {
                problem = self.wrongBranch(operation) ?? self.wrongRead(operation)
            }
            guard let problem else { continue }
            return Violation(
                .lockDiffers,
                "Operation \(id) \(problem).",
                witness: [id],
                in: self.history
            )
        }
        return nil
    }

    private func problem(_ call: LockCall, _ operation: Operation, _ error: StoreError?) -> String?
    {
        if error == .noLeader {
            return self.heldKeys(during: operation).first { self.holds[$0]?.name == call.name }
                .flatMap { self.missed($0, by: operation) }
        }
        if call.action == .proclaim, let key = call.key {
            if operation.outcome == .ok {
                return self.found(key, created: call.createRevision, by: operation)
            }
            return error == .notLeader && self.holds[key]?.fence == call.createRevision
                ? self.missed(key, by: operation) : nil
        }
        guard operation.outcome == .ok, !call.action.needsKey, let answer = call.answer,
            let key = answer.key
        else { return nil }
        guard self.history.lockName(of: key) == call.name else {
            return "returned \(self.wording.text(key)), which is not a key of "
                + self.wording.text(call.name)
        }
        if answer.revision > 0, answer.createRevision > answer.revision {
            return
                "returned create revision \(answer.createRevision) at revision \(answer.revision)"
        }
        return self.found(key, created: answer.createRevision, by: operation)
    }

    private func wrongBranch(_ operation: Operation) -> String? {
        for comparison in self.history.comparisons[operation.compares]
        where comparison.target == .createRevision {
            guard let created = comparison.shownRevision else { continue }
            if operation.succeeded {
                if let problem = self.found(comparison.key, created: created, by: operation) {
                    return problem
                }
            } else if operation.compares.count == 1, self.holds[comparison.key]?.fence == created {
                return self.missed(comparison.key, by: operation)
            }
        }
        return nil
    }

    private func wrongRead(_ operation: Operation) -> String? {
        let symbols = self.history.symbols
        let steps = self.history.steps[Classification.branch(operation)]
        for case (.range(let range), let result) in zip(
            steps,
            self.history.results[operation.results]
        )
        where range.revision == 0 && range.limit == 0 && !range.countOnly && !range.keysOnly {
            let all = self.history.keyValues[result.keyValues]
            guard all.allSatisfy({ self.keys.contains($0.key, in: range) }),
                zip(all, all.dropFirst()).allSatisfy({ symbols.isOrdered($0.key, before: $1.key) })
            else { return "returned keys out of order or outside its range" }
            for got in all where self.keys.isServiceKey(got.key) {
                guard self.isPossible(got, operation) else {
                    return "returned \(self.wording.keyValue(got)), which contradicts the lock and "
                        + "election requests"
                }
                if let problem = self.found(got.key, created: got.createRevision, by: operation) {
                    return problem
                }
            }
            for key in self.heldKeys(during: operation)
            where !all.contains(where: { $0.key == key }) {
                let isBelowEnd = range.rangeEnd.map {
                    symbols.bytes(of: $0) == [0] || symbols.isOrdered(key, before: $0)
                }
                guard isBelowEnd ?? (key == range.key), !symbols.isOrdered(key, before: range.key)
                else { continue }
                if let problem = self.missed(key, by: operation) { return problem }
            }
        }
        return nil
    }

    /// Whether the requests of a key's lease can have written it.
    private func isPossible(_ got: KeyValue, _ read: Operation) -> Bool {
        guard let name = self.history.lockName(of: got.key),
            let session = self.sessions[name]?[got.lease],
            session.key ?? got.key == got.key, session.acquisitions[0].call <= read.ret,
            got.version > 0, got.createRevision > 1, got.createRevision <= got.modRevision,
            got.modRevision <= read.revision,
            (got.version == 1) == (got.createRevision == got.modRevision)
        else { return false }
        // Another acquisition with the same lease rewrites the key or creates it again.
        guard session.acquisitions.count == 1 else { return true }
        let done = session.proclamations.filter {
            $0.outcome == .ok && $0.revision <= read.revision
        }
        let unknown = session.proclamations.filter { $0.outcome != .ok && $0.call <= read.ret }
        guard done.allSatisfy({ $0.revision <= got.modRevision }),
            (done.count...done.count + unknown.count).contains(Int(got.version) - 1)
        else { return false }
        let writers =
            got.version == 1
            ? session.acquisitions : unknown + done.filter { $0.revision == got.modRevision }
        let empty = self.history.symbols.symbol(of: [])
        return writers.contains { self.history.lockCall(of: $0)?.value ?? empty == got.value }
    }

    private func heldKeys(during operation: Operation) -> [Symbol] {
        self.holders.compactMap { ends in
            guard let entry = ends.highest(before: operation.call), operation.ret < entry.value
            else { return nil }
            return self.history.lockCall(of: self.history.operations[entry.operation])?.answer?.key
        }
    }

    private func found(_ key: Symbol, created: Int64, by operation: Operation) -> String? {
        if created > 0, let fence = self.holds[key]?.fence, fence != created {
            return "found \(self.wording.text(key)) with create revision \(created), but another "
                + "response has create revision \(fence)"
        }
        guard !operation.isSerializable, let time = self.releases[key], time < operation.call else {
            return nil
        }
        return "found \(self.wording.text(key)), which was released at \(self.wording.moment(time))"
    }

    private func missed(_ key: Symbol, by operation: Operation) -> String? {
        guard !operation.isSerializable, let hold = self.holds[key], hold.ret < operation.call,
            operation.ret < hold.heldUntil
        else { return nil }
        return "did not find \(self.wording.text(key)), which operation \(hold.operation) acquired "
            + "and held until at least \(self.wording.moment(hold.heldUntil))"
    }
}
