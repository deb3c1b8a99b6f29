import Histories

/// One acknowledged acquisition of a lock or of leadership.
///
/// The service creates one key per lease and grants the lock once all older keys of that name are
/// gone. The key is created once, so it exists without a break until `heldUntil`.
struct LockHold: Sendable {
    let operation: OperationID
    let name: Symbol
    let key: Symbol
    let lease: Int64
    let call: Int64
    let ret: Int64
    /// The fencing revision, which is the key's create revision; nil if no response showed it.
    var fence: Int64?
    /// The earliest time at which the lease may expire.
    var leaseEnd: Int64
    /// The first call of a request that may delete the key.
    var releaseCall: Int64
    /// The last call of a request that found the key.
    var seenCall = Int64.min
    /// The acknowledged writes that were conditional on the key.
    var writes: [OperationID] = []

    /// The key definitely exists before this time.
    var heldUntil: Int64 { max(min(self.leaseEnd, self.releaseCall), self.seenCall) }
}

/// Collects the acquisitions of a history and everything that the responses show about them.
struct LockHolds {
    private struct Session: Hashable {
        var name: Symbol
        var lease: Int64
    }

    private(set) var holds: [LockHold] = []
    /// Acquisitions whose key may have been created twice, or whose lease or key is not known.
    private(set) var skipped: [OperationID] = []
    private var positions: [Symbol: Int] = [:]
    private let history: History

    init(of history: History, _ timelines: [LeaseTimeline], options: LeaseOptions) {
        self.history = history
        self.addAcquisitions(timelines, options)
        for (id, operation) in history.operations.enumerated() {
            if let call = history.lockCall(of: operation) {
                self.note(call, id)
            } else if operation.kind == .transaction, operation.outcome != .fail {
                self.noteWrites(of: operation)
                if operation.outcome == .ok, !operation.isSerializable { self.noteReads(of: id) }
            }
        }
    }

    private mutating func addAcquisitions(_ timelines: [LeaseTimeline], _ options: LeaseOptions) {
        var attempts: [Session: Int] = [:]
        for call in self.history.lockCalls where call.action.acquires {
            attempts[Session(name: call.name, lease: call.lease), default: 0] += 1
        }
        let leases = Dictionary(uniqueKeysWithValues: timelines.map { ($0.lease, $0) })
        for (id, operation) in self.history.operations.enumerated() {
            guard let call = self.history.lockCall(of: operation), call.action.acquires,
                operation.outcome == .ok, let answer = call.answer
            else { continue }
            guard attempts[Session(name: call.name, lease: call.lease)] == 1,
                let key = answer.key, self.positions[key] == nil,
                let lease = leases[call.lease], lease.renewals.count(where: \.isGrant) == 1
            else {
                self.skipped.append(id)
                continue
            }
            self.positions[key] = self.holds.count
            let revocations = lease.revocations.map { self.history.operations[$0].call }
            self.holds.append(
                LockHold(
                    operation: id,
                    name: call.name,
                    key: key,
                    lease: call.lease,
                    call: operation.call,
                    ret: operation.ret,
                    fence: answer.createRevision > 0 ? answer.createRevision : nil,
                    leaseEnd: lease.renewals.map { $0.end(options) }.max() ?? .min,
                    releaseCall: revocations.min() ?? .max
                )
            )
        }
    }

    private mutating func note(_ call: LockCall, _ id: OperationID) {
        let operation = self.history.operations[id]
        switch call.action {
        case .lock, .campaign: return
        // The services make several proposals, so even a rejected release may have taken effect.
        case .unlock, .resign: self.release(call.key, by: operation)
        case .proclaim:
            guard operation.outcome == .ok else { return }
            self.saw(call.key, created: call.createRevision, by: id, wrote: true)
        case .leader:
            guard operation.outcome == .ok, let answer = call.answer else { return }
            self.saw(answer.key, created: answer.createRevision, by: id, wrote: false)
        }
    }

    /// A direct write to a holder's key counts as a release.
    private mutating func noteWrites(of operation: Operation) {
        let symbols = self.history.symbols
        for position in [operation.success, operation.failure].joined() {
            switch self.history.steps[position] {
            case .range: continue
            case .put(let key, _, _, _), .delete(let key, nil, _): self.release(key, by: operation)
            case .delete(let first, .some(let end), _):
                let isOpenEnded = symbols.bytes(of: end) == [0]
                for key in self.holds.map(\.key)
                where !symbols.isOrdered(key, before: first)
                    && (isOpenEnded || symbols.isOrdered(key, before: end))
                {
                    self.release(key, by: operation)
                }
            }
        }
    }

    private mutating func noteReads(of id: OperationID) {
        let operation = self.history.operations[id]
        let wrote = Classification.wrote(operation, of: self.history)
        for comparison in self.history.comparisons[operation.compares]
        where operation.succeeded && comparison.target == .createRevision {
            guard let created = comparison.shownRevision else { continue }
            self.saw(comparison.key, created: created, by: id, wrote: wrote)
        }
        let steps = self.history.steps[Classification.branch(operation)]
        for (step, result) in zip(steps, self.history.results[operation.results]) {
            guard case .range(let range) = step, range.revision == 0 else { continue }
            for seen in self.history.keyValues[result.keyValues] {
                self.saw(seen.key, created: seen.createRevision, by: id, wrote: false)
            }
        }
    }

    private mutating func release(_ key: Symbol?, by operation: Operation) {
        guard let key, let position = self.positions[key] else { return }
        self.holds[position].releaseCall = min(self.holds[position].releaseCall, operation.call)
    }

    private mutating func saw(_ key: Symbol?, created: Int64, by id: OperationID, wrote: Bool) {
        guard let key, let position = self.positions[key], created > 0,
            self.holds[position].fence ?? created == created
        else { return }
        let call = self.history.operations[id].call
        self.holds[position].fence = created
        self.holds[position].seenCall = max(self.holds[position].seenCall, call)
        // A waiter's key exists too, so only a write after the acquisition is a holder's.
        if wrote, call > self.holds[position].ret { self.holds[position].writes.append(id) }
    }
}
