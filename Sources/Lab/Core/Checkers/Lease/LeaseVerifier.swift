import Histories

/// Checks one lease against the guarantees of leases.
struct LeaseVerifier {
    let history: History
    let timeline: LeaseTimeline
    let ending: LeaseEndings.Ending?
    let lag: MemberLag
    let options: LeaseOptions
    var report = CheckOutcome()

    private var wording: Wording { Wording(history: self.history) }

    mutating func run() {
        self.judgeEnding()
        self.judgeFarewells()
        self.judgeSurvivors()
    }

    private func checks(_ rule: LeaseRule) -> Bool { !self.options.omitted.contains(rule) }

    /// The latest moment, of those known at a time, until which the lease had to live.
    private func bound(at time: Int64) -> (renewal: LeaseTimeline.Renewal, end: Int64)? {
        var bound: (renewal: LeaseTimeline.Renewal, end: Int64)?
        for renewal in self.timeline.renewals where renewal.call <= time {
            guard self.checks(renewal.isGrant ? .grant : .keepAlive) else { continue }
            let end = renewal.end(self.options)
            if end > bound?.end ?? .min { bound = (renewal, end) }
        }
        return bound
    }

    /// The answers that say that it is gone, of those that cannot mean that it was not there yet.
    private var farewells: [OperationID] {
        let granted = self.timeline.renewals.map { self.history.operations[$0.operation].ret }.min()
        let queries = self.timeline.queries.missed.filter {
            self.lag.isApplied(granted ?? .max, before: self.history.operations[$0].call)
        }
        return queries
            + self.timeline.farewells.filter { id in
                let call = self.history.operations[id].call
                return self.timeline.revocations.contains(id)
                    || granted ?? .max <= call
            }
    }

    private func mayBeRevoked(by time: Int64) -> Bool {
        self.timeline.revocations.contains { self.history.operations[$0].call <= time }
    }

    /// The revision that deleted its keys: not before its time, and only one.
    private mutating func judgeEnding() {
        guard let ending = self.ending else { return }
        if let other = ending.other, self.checks(.together) {
            self.violated(
                .leaseSplit,
                "deleted keys at revision \(min(ending.revision, other.revision)) and at revision "
                    + "\(max(ending.revision, other.revision))",
                witness: ending.operation.map { [$0] } ?? [],
                messages: [ending.message, other.message].compactMap(\.self)
            )
        }
        guard !self.mayBeRevoked(by: ending.shown), let bound = self.bound(at: ending.shown),
            ending.shown < bound.end
        else { return }
        let shower =
            ending.operation.map { self.wording.name($0) }
            ?? "a watch event at \(self.wording.moment(ending.shown))"
        self.violated(
            .leaseEarly,
            "was valid until \(self.wording.moment(bound.end)) according to "
                + "\(self.wording.name(bound.renewal.operation)) and was not revoked, but "
                + "its keys were deleted at revision \(ending.revision), as \(shower) shows",
            witness: [bound.renewal.operation] + (ending.operation.map { [$0] } ?? []),
            messages: ending.message.map { [$0] } ?? []
        )
    }

    /// The answers that say it is gone: not before its time.
    private mutating func judgeFarewells() {
        guard self.checks(.saidGone) else { return }
        for id in self.farewells where !self.timeline.revocations.contains(id) {
            let time = self.history.operations[id].ret
            guard !self.mayBeRevoked(by: time), let bound = self.bound(at: time), time < bound.end
            else { continue }
            self.violated(
                .leaseEarly,
                "was valid until \(self.wording.moment(bound.end)) according to "
                    + "\(self.wording.name(bound.renewal.operation)) and was not revoked, "
                    + "but \(self.wording.name(id)) did not find the lease",
                witness: [bound.renewal.operation, id]
            )
        }
    }

    /// What must not be after the end.
    private mutating func judgeSurvivors() {
        let farewell = self.farewells.min {
            self.history.operations[$0].ret < self.history.operations[$1].ret
        }
        var gone = farewell.map { self.history.operations[$0].ret } ?? .max
        var witness = farewell.map { [$0] } ?? []
        var how = farewell.map { self.wording.name($0) } ?? ""
        if let ending = self.ending, ending.shown < gone {
            gone = ending.shown
            witness = ending.operation.map { [$0] } ?? []
            how =
                ending.operation.map { self.wording.name($0) }
                ?? "a watch event at \(self.wording.moment(ending.shown))"
        }
        if gone == .max { return }
        self.judgeReads(after: gone, witness, how)
        self.judgeAttachments(after: gone, witness, how)
        guard self.checks(.revival) else { return }
        self.judgeLookups(after: gone, witness, how)
        for renewal in self.timeline.renewals where !renewal.isGrant && renewal.call > gone {
            self.violated(
                .leaseRevived,
                "had ended according to \(how), but "
                    + "\(self.wording.name(renewal.operation)) renewed it later",
                witness: witness + [renewal.operation]
            )
        }
    }

    /// Revocations and TTL queries that found the lease after its end.
    private mutating func judgeLookups(after gone: Int64, _ witness: [OperationID], _ how: String) {
        let operations = self.history.operations
        guard self.timeline.renewals.count(where: \.isGrant) <= 1 else { return }
        let late =
            self.timeline.revocations.first {
                operations[$0].outcome == .ok && operations[$0].call > gone
            }
            ?? self.timeline.queries.found.first {
                self.lag.isApplied(gone, before: operations[$0].call)
            }
        guard let late else { return }
        self.violated(
            .leaseDiffers,
            "had ended according to \(how), but \(self.wording.name(late)) found it later",
            witness: witness + [late]
        )
    }

    private mutating func judgeReads(after gone: Int64, _ witness: [OperationID], _ how: String) {
        guard self.checks(.read) else { return }
        for sight in self.timeline.sights {
            let operation = self.history.operations[sight.operation]
            let isLater = operation.call > gone
            // The answer's revision places it too, whenever it was called.
            let isAbove = self.ending.map { operation.revision > $0.revision } ?? false
            guard isLater || isAbove, !self.isBeforeItsOwnWrite(operation) else { continue }
            self.violated(
                .leaseOutlived,
                "had ended according to \(how), but \(self.wording.name(sight.operation)) saw "
                    + "\(self.wording.text(sight.key)) attached to it",
                witness: witness + [sight.operation]
            )
        }
    }

    /// Whether an answer shows keys as they were before its own revision, and that is the end's.
    private func isBeforeItsOwnWrite(_ operation: Operation) -> Bool {
        guard let ending = self.ending else { return false }
        return Classification.wrote(operation, of: self.history)
            && operation.revision <= ending.revision
    }

    private mutating func judgeAttachments(
        after gone: Int64,
        _ witness: [OperationID],
        _ how: String
    ) {
        guard self.checks(.attach) else { return }
        for id in self.timeline.attachments {
            let operation = self.history.operations[id]
            let isAbove = self.ending.map { operation.revision > $0.revision } ?? false
            guard operation.call > gone || isAbove else { continue }
            self.violated(
                .leaseOutlived,
                "had ended according to \(how), but \(self.wording.name(id)) attached a key to it",
                witness: witness + [id]
            )
        }
    }

    private mutating func violated(
        _ kind: Violation.Kind,
        _ what: String,
        witness: [OperationID],
        messages: [Int] = []
    ) {
        self.report.add(
            Violation(
                kind,
                "Lease \(self.timeline.lease) \(what).",
                witness: witness.reduce(into: []) { if !$0.contains($1) { $0.append($1) } },
                messages: messages,
                in: self.history
            )
        )
    }
}
