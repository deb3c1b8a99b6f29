import Histories

/// What an event says of its key, before and after.
extension WatchVerifier {
    /// Compares an event with what happened at its revision.
    mutating func judgeContent(_ event: WatchEvent, _ message: Int) {
        let revision = event.keyValue.modRevision
        if self.checks(.previous), event.previous != nil, !self.opening.wantsPrevious {
            self.violated(
                .watchPrevious,
                message,
                "delivered an unrequested previous key-value with \(self.text(event))"
            )
        }
        if self.checks(.previous), let previous = event.previous, previous.key != event.keyValue.key
        {
            self.violated(
                .watchPrevious,
                message,
                "reported \(self.wording.keyValue(previous)) as the state before \(self.text(event))"
            )
        }
        guard let order = self.order else { return }
        guard revision > 1, revision <= Int64(order.highest),
            let change = order.change(of: event.keyValue.key, at: Int(revision))
        else {
            self.judgeInvention(event, order, message)
            return
        }
        self.judgeAfter(event, change, order, message)
        if self.opening.wantsPrevious { self.judgeBefore(event, change, message) }
    }

    /// An event of which the order of writes knows nothing.
    private mutating func judgeInvention(
        _ event: WatchEvent,
        _ order: RevisionOrder,
        _ message: Int
    ) {
        guard self.checks(.event) else { return }
        let revision = event.keyValue.modRevision
        let what = "delivered \(self.text(event)), which did not happen at that revision"
        let isKnown = revision > 1 && revision <= Int64(order.highest)
        let changes = isKnown ? Array(order.changes(at: Int(revision))) : []
        // That a revision is foreign is only the sweep's guess.
        let isGuess = self.history.hasForeignWrites && changes.isEmpty
        if !isKnown || isGuess || changes.contains(where: { !$0.isCertain }) {
            self.undecided(what)
        } else {
            self.violated(
                .watchDiffers,
                message,
                what,
                writer: changes.isEmpty ? -1 : order.writers[Int(revision)]
            )
        }
    }

    private mutating func judgeAfter(
        _ event: WatchEvent,
        _ change: RevisionOrder.Change,
        _ order: RevisionOrder,
        _ message: Int
    ) {
        guard self.checks(.event) else { return }
        let revision = event.keyValue.modRevision
        let writer = order.writers[Int(revision)]
        // Who made a revision that nobody was answered for is only a guess.
        if writer >= 0, self.history.operations[Int(writer)].outcome == .ok,
            self.history.operations[Int(writer)].call > self.history.watchBatches[message].time
        {
            self.violated(
                .watchDiffers,
                message,
                "delivered \(self.text(event)) before that write was called",
                writer: writer
            )
        }
        let agrees =
            event.isDelete
            ? change.isDelete
            : !change.isDelete && self.agrees(event.keyValue, change.after)
        if agrees { return }
        let what =
            "delivered \(self.text(event)), but \(self.wording.state(change.key, change.after))"
        if change.isCertain, change.isBeforeCertain {
            self.violated(.watchDiffers, message, what, writer: writer)
        } else {
            self.undecided(what)
        }
    }

    private mutating func judgeBefore(
        _ event: WatchEvent,
        _ change: RevisionOrder.Change,
        _ message: Int
    ) {
        guard self.checks(.previous) else { return }
        let isMissing = event.previous == nil && change.before.exists
        if isMissing, self.mayBeCompacted(before: event.keyValue.modRevision, message) { return }
        var previous = event.previous
        // kube-apiserver never reads the create revision of a previous value.
        if previous?.createRevision == 0, self.history.storeLacks("put") {
            previous?.createRevision = change.before.create
        }
        let agrees =
            previous.map { change.before.exists && self.agrees($0, change.before) }
            ?? !change.before.exists
        if agrees { return }
        let said = event.previous.map { self.wording.keyValue($0) } ?? "no key-value"
        let was =
            change.before.exists
            ? self.wording.state(change.key, change.before) : "the key did not exist"
        let what = "reported \(said) as the state before \(self.text(event)), but \(was)"
        let isCertain = change.isBeforeCertain && !self.isInterchangeable(event, change.before)
        if isCertain || self.isImpossible(event, change.before) {
            self.violated(
                .watchPrevious,
                message,
                what,
                writer: self.order?.writers[Int(event.keyValue.modRevision)] ?? -1
            )
        } else {
            self.undecided(what)
        }
    }

    /// Whether what was there came from a request that nobody was answered for: those that put a key stand
    /// for each other in the order of writes, as long as nobody reads what they put.
    private func isInterchangeable(_ event: WatchEvent, _ before: KeyState) -> Bool {
        guard let said = event.previous, before.exists, said.modRevision == before.mod else {
            return false
        }
        return !self.isAcknowledged(before)
    }

    private func isAcknowledged(_ state: KeyState) -> Bool {
        guard let order = self.order else { return false }
        let writer = order.writers[Int(state.mod)]
        return writer >= 0 && self.history.operations[Int(writer)].outcome == .ok
    }

    /// Whether what an event says was there before is wrong whatever the requests of unknown outcome
    /// did; `before` is the last write of the key that is known.
    private func isImpossible(_ event: WatchEvent, _ before: KeyState) -> Bool {
        let after = event.keyValue
        guard let said = event.previous else {
            return event.isDelete || after.createRevision < after.modRevision
                || after.version > 1 && !self.history.lacksVersions
        }
        if said.modRevision >= after.modRevision { return true }
        if !event.isDelete, said.version &+ 1 != after.version, !self.history.lacksVersions {
            return true
        }
        guard before.exists, self.isAcknowledged(before) else { return false }
        // Somebody was answered for a newer write, or for another one at that revision.
        return said.modRevision < before.mod
            || said.modRevision == before.mod && said.value != before.value
    }

    /// Whether what was there right before a revision may have been compacted away.
    private func mayBeCompacted(before revision: Int64, _ message: Int) -> Bool {
        let time = self.history.watchBatches[message].time
        return self.compactions.mayReach(revision, by: time)
    }

    private func agrees(_ got: KeyValue, _ state: KeyState) -> Bool {
        got.value == state.value && got.modRevision == state.mod
            && got.createRevision == state.create
            && (got.version == state.version || self.history.lacksVersions)
            && got.lease == state.lease
    }
}

extension WatchVerifier {
    /// Something that the order knows was not told of.
    mutating func missed(
        _ kind: Violation.Kind,
        _ message: Int,
        _ change: RevisionOrder.Change,
        _ what: String,
        at revision: Int64,
        after: Int? = nil
    ) {
        if change.isCertain {
            let writer = self.order?.writers[Int(revision)] ?? -1
            let feature: Violation.Feature? =
                change.isDelete ? .missedDeletion(revision: revision) : nil
            self.violated(kind, message, what, writer: writer, after: after, feature: feature)
        } else {
            self.undecided(what)
        }
    }

    mutating func violated(
        _ kind: Violation.Kind,
        _ message: Int,
        _ what: String,
        writer: Int32 = -1,
        after: Int? = nil,
        feature: Violation.Feature? = nil
    ) {
        let made = writer >= 0 ? ", written by \(self.wording.name(Int(writer)))" : ""
        let time = self.wording.moment(self.history.watchBatches[message].time)
        var violation = Violation(
            kind,
            "\(self.name) \(what)\(made), at \(time).",
            witness: writer >= 0 ? [Int(writer)] : [],
            messages: after.map { $0 == message ? [message] : [$0, message] } ?? [message],
            in: self.history
        )
        violation.feature = feature
        self.report.add(violation)
    }

    mutating func undecided(_ what: String) {
        self.report.add(
            Undecided(
                sentence:
                    "\(self.name) \(what); other requests with an unknown outcome may have created "
                    + "that revision.",
                operations: []
            )
        )
    }

    private var name: String {
        var name = "Watch \(self.opening.watch) of \(self.wording.process(self.opening.process))"
        if self.opening.member >= 0 {
            name += " through \(self.history.members[Int(self.opening.member)])"
        }
        name += " on \(self.wording.keys(self.opening.key, self.opening.rangeEnd))"
        return self.opening.startRevision > 0
            ? "\(name) from revision \(self.opening.startRevision)" : name
    }

    func text(_ event: WatchEvent) -> String {
        event.isDelete
            ? "the deletion of \(self.wording.text(event.keyValue.key)) at revision "
                + "\(event.keyValue.modRevision)"
            : self.wording.keyValue(event.keyValue)
    }

    func text(_ change: RevisionOrder.Change, at revision: Int64) -> String {
        "the \(change.isDelete ? "deletion" : "write") of \(self.wording.text(change.key)) at "
            + "revision \(revision)"
    }
}
