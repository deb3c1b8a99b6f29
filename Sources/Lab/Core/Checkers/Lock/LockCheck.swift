public import Histories

/// Checks etcd's Lock and Election services.
///
/// - *Mutual exclusion*: a lock is not granted while another client definitely holds it, and an
///   election names no other leader during that time.
/// - *Fencing*: the fencing revisions of successive holders rise, and so do those of the writes that
///   are conditional on a holder's key.
///
/// A client definitely holds a lock from the response until it calls a release or its lease may have
/// expired, or for as long as later requests find its key. An overlap beyond that is inherent in
/// locks with leases. It is counted in a note and is not a violation.
public enum LockCheck {
    public static func check(
        _ history: History,
        options: LeaseOptions = LeaseOptions()
    ) -> CheckOutcome {
        let timelines = LeaseTimeline.all(of: history)
        let found = LockHolds(of: history, timelines, options: options)
        let byName = Dictionary(grouping: found.holds, by: \.name)
        var rules = LockRules(history: history)
        for name in byName.keys.sorted(by: { $0.index < $1.index }) {
            rules.check(byName[name, default: []].sorted { $0.ret < $1.ret }, of: name)
        }
        var report = rules.report
        if report.violations.isEmpty,
            let violation = ServiceKeys(of: history, found.holds).violation
        {
            report.add(violation)
        }
        report.judged = found.holds.count
        report.evidence = history.lockCalls.count { $0.answer != nil }
        report.note = rules.note
        if let first = found.skipped.first {
            let sentence =
                "Cannot check operation \(first): each acquisition needs a key and a lease of its "
                + "own, granted once in the history."
            report.add(Undecided(sentence: sentence, operations: [first]))
        }
        if byName.values.allSatisfy({ $0.count < 2 }) {
            let sentence =
                "No lock or leadership was acquired twice, so there is nothing to compare."
            report.add(Undecided(sentence: sentence, operations: []))
        }
        return report
    }
}

private struct LockRules {
    let history: History
    var report = CheckOutcome()
    /// Overlaps that an expired lease explains.
    var excused: [(earlier: LockHold, later: LockHold)] = []

    private var wording: Wording { Wording(history: self.history) }

    var note: String? {
        guard let (earlier, later) = self.excused.min(by: { $0.later.ret < $1.later.ret }) else {
            return nil
        }
        let expired = earlier.leaseEnd <= later.ret ? earlier : later
        let count = self.excused.count
        return "Holders overlapped \(count == 1 ? "once" : "\(count) times") after the TTL of a "
            + "holder's lease had elapsed. Locks with leases allow this, so writes need fencing. "
            + "First case: operation \(later.operation) acquired \(self.wording.text(later.name)) "
            + "at \(self.wording.moment(later.ret)), before the holder from operation "
            + "\(earlier.operation) released it; lease \(expired.lease) was valid only until "
            + "\(self.wording.moment(expired.leaseEnd))."
    }

    /// Checks the acquisitions of one name, given in order of their responses.
    mutating func check(_ holds: [LockHold], of name: Symbol) {
        self.checkExclusion(holds)
        self.checkLeaders(holds, of: name)
        self.checkFences(holds)
        self.checkWrites(holds)
    }

    private mutating func checkExclusion(_ holds: [LockHold]) {
        guard var longest = holds.first else { return }
        for (previous, hold) in zip(holds, holds.dropFirst()) {
            // A waiter whose lease expired may be granted the lock after a newer client, but still
            // only after all older keys are gone.
            let isQueuedBehind =
                longest.ret < hold.call || longest.fence ?? .max < hold.fence ?? .min
            if hold.ret < longest.heldUntil, isQueuedBehind || hold.ret < hold.heldUntil {
                self.overlap(
                    "granted a lock or leadership that another client still held",
                    "Operation \(hold.operation) acquired \(self.wording.text(hold.name)) at "
                        + self.wording.moment(hold.ret),
                    holder: longest,
                    witness: hold.operation
                )
            } else if hold.ret < min(previous.releaseCall, hold.releaseCall),
                min(previous.leaseEnd, hold.leaseEnd) <= hold.ret
            {
                self.excused.append((previous, hold))
            }
            if hold.heldUntil > longest.heldUntil { longest = hold }
        }
    }

    private mutating func checkLeaders(_ holds: [LockHold], of name: Symbol) {
        let byOperation = Dictionary(uniqueKeysWithValues: holds.map { ($0.operation, $0) })
        let held = RunningMaximum(
            holds.map { .init(time: $0.ret, value: $0.heldUntil, operation: $0.operation) }
        )
        for (id, operation) in self.history.operations.enumerated() {
            guard let call = self.history.lockCall(of: operation), call.action == .leader,
                call.name == name, operation.outcome == .ok, let key = call.answer?.key,
                let entry = held.highest(before: operation.call), operation.ret < entry.value,
                let holder = byOperation[entry.operation], holder.key != key
            else { continue }
            self.overlap(
                "named a leader while another client held the leadership",
                "Operation \(id) returned the leader \(self.wording.text(key)) at "
                    + self.wording.moment(operation.ret),
                holder: holder,
                witness: id
            )
        }
    }

    private mutating func checkFences(_ holds: [LockHold]) {
        let fences = RunningMaximum(
            holds.compactMap { hold in
                hold.fence.map { .init(time: hold.ret, value: $0, operation: hold.operation) }
            }
        )
        for hold in holds {
            // A key that may be gone at the response no longer blocks clients that queued after it.
            let time = hold.ret < hold.heldUntil ? hold.ret : hold.call
            guard let fence = hold.fence, let earlier = fences.highest(before: time),
                earlier.value >= fence
            else { continue }
            self.fencing(
                "granted a lock or leadership with a fencing revision that did not rise",
                "Operation \(hold.operation) acquired \(self.wording.text(hold.name)) with fencing "
                    + "revision \(fence), after operation \(earlier.operation) had acquired it with "
                    + "\(earlier.value).",
                witness: [earlier.operation, hold.operation]
            )
        }
    }

    private mutating func checkWrites(_ holds: [LockHold]) {
        // Revisions take the place of time.
        let writes = holds.flatMap { hold in
            hold.writes.map { id in
                let revision = self.history.operations[id].revision
                return RunningMaximum.Entry(time: revision, value: hold.fence ?? 0, operation: id)
            }
        }
        let fences = RunningMaximum(writes)
        for write in writes {
            guard let earlier = fences.highest(before: write.time), earlier.value > write.value
            else { continue }
            self.fencing(
                "accepted a former holder's write after a newer holder's",
                "Operation \(write.operation) wrote at revision \(write.time) with fencing revision "
                    + "\(write.value), after operation \(earlier.operation) had written at revision "
                    + "\(earlier.time) with \(earlier.value).",
                witness: [earlier.operation, write.operation]
            )
        }
    }

    private mutating func overlap(
        _ deed: String,
        _ event: String,
        holder: LockHold,
        witness: OperationID
    ) {
        let reason =
            holder.heldUntil == holder.seenCall
            ? "a request called then found its key"
            : "its lease was valid and no release had been called"
        let detail =
            "\(event), but the holder from operation \(holder.operation) held it until at least "
            + "\(self.wording.moment(holder.heldUntil)): \(reason)."
        self.add(.lockOverlap, deed, detail, witness: [holder.operation, witness])
    }

    private mutating func fencing(_ deed: String, _ detail: String, witness: [OperationID]) {
        self.add(.lockFencing, deed, detail, witness: witness)
    }

    private mutating func add(
        _ kind: Violation.Kind,
        _ deed: String,
        _ detail: String,
        witness: [OperationID]
    ) {
        self.report.add(
            Violation(kind, detail, predicate: deed, witness: witness, in: self.history)
        )
    }
}
