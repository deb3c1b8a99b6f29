import Checkers
import Histories
import Timelines

/// Checks a history with restores, one epoch at a time.
extension CheckerResults {
    /// The most alternative placements that are checked.
    private static let alternativesMax = 63

    /// Finds a placement of the responses that span a restore under which nothing is violated.
    ///
    /// A violation is reported only if it exists under every placement.
    static func search(
        _ likely: PlacedHistory,
        against expectations: Expectations,
        effort: RunEvaluation.Effort
    ) -> (results: CheckerResults, placed: PlacedHistory) {
        func check(_ placed: PlacedHistory) -> CheckerResults {
            CheckerResults(epochsOf: placed, against: expectations, effort: effort)
        }
        let placement = likely.placement
        // An unknown epoch has no checkable start, so no placement across its start is reliable.
        guard likely.epochs.doubts.isEmpty else {
            return (check(likely.with(placement.relaxed)), likely)
        }
        let first = check(likely)
        guard first.violates(expectations), placement.hasAlternatives else {
            return (first, likely)
        }
        var relaxed = check(likely.with(placement.relaxed))
        if relaxed.violates(expectations) { return (relaxed, likely) }
        if let others = placement.alternatives(limit: effort == .full ? Self.alternativesMax : 0) {
            for other in others {
                let placed = likely.with(other)
                let results = check(placed)
                if !results.violates(expectations) { return (results, placed) }
            }
            if placement.areAlternativesComplete { return (first, likely) }
        }
        relaxed.undecided.append(
            Undecided(
                .restore,
                "Responses that arrived during a restore could not be assigned to the cluster before"
                    + " or after it without a contradiction."
            )
        )
        return (relaxed, likely)
    }

    /// Checks each epoch whose initial state is known, and combines the results.
    init(
        epochsOf run: PlacedHistory,
        against expectations: Expectations,
        effort: RunEvaluation.Effort
    ) {
        self.init(sweep: Self.counts(of: run.history))
        self.undecided = run.epochs.doubts.map { Undecided(.restore, $0) }
        for index in run.epochs.all.indices where run.epochs.isKnown(index) {
            let leases = LeaseOptions(expectations, of: run.history)
            let epoch = EpochHistory(index, of: run, leases: leases)
            let results = CheckerResults(
                of: epoch.history,
                against: expectations,
                leases: leases,
                effort: effort
            )
            self.add(results, of: epoch)
            if index == run.epochs.all.count - 1 { self.lostWrites = results.lostWrites }
        }
        // An inherited lease is checked in several epochs.
        let leases = Set(run.history.leaseCalls.map(\.request.id)).subtracting([0])
        self.outcomes[.lease]?.judged = leases.count
        if let undecided = self.undecided.first {
            for name in [Subject.watch, .lease]
            where self.outcomes[name]?.undecided.isEmpty != false {
                let isUsed = name == .watch ? !run.history.watches.isEmpty : !leases.isEmpty
                if isUsed { self.outcomes[name, default: CheckOutcome()].undecided = [undecided] }
            }
            self.outcomes[.users]?.undecided.append(undecided)
            let verdict = Verdict.unknown(undecided)
            self.order = self.order.combined(with: verdict)
            self.sweep.verdict = self.sweep.verdict.combined(with: verdict)
        }
    }

    private mutating func add(_ results: CheckerResults, of epoch: EpochHistory) {
        let impossible = epoch.impossibleRevision.map(Verdict.invalid)
        self.order = self.order.combined(with: impossible ?? epoch.explained(results.order))
        self.sweep.verdict = self.sweep.verdict.combined(
            with: impossible ?? epoch.explained(results.sweep.verdict)
        )
        let own = epoch.run.operations(in: epoch.index).map(\.element)
        let start = epoch.map.floor(epoch.run.epochs[epoch.index].startRevision)
        let writes = own.count(where: epoch.run.history.wrote)
        self.sweep.gaps += max(0, Int(results.sweep.highestRevision - start) - writes)
        self.sweep.comparedKeyValues += results.sweep.comparedKeyValues
        for (name, report) in results.reports {
            // An epoch without requests of users has no permissions to check.
            if name == .users, !own.contains(where: { $0.user != 0 }),
                epoch.run.history.operations.contains(where: { $0.user != 0 })
            {
                continue
            }
            self.outcomes[name, default: CheckOutcome()].merge(epoch.explained(report))
        }
    }

    private static func counts(of history: History) -> SweepReport {
        var report = SweepReport(verdict: .valid)
        report.operations = history.operations.count
        report.ok = history.operations.count { $0.outcome == .ok }
        report.failed = history.operations.count { $0.outcome == .fail }
        report.unknown = report.operations - report.ok - report.failed
        report.writes = history.operations.count(where: history.wrote)
        report.highestRevision = history.operations.filter(\.isEvidence).map(\.revision).max() ?? 1
        return report
    }
}

extension Verdict {
    /// The worse of two verdicts; this one if they are equally bad.
    fileprivate func combined(with other: Verdict) -> Verdict {
        switch (self, other) {
        case (.valid, _), (.unknown, .invalid): other
        case (.invalid, _), (.unknown, _): self
        }
    }
}

extension CheckOutcome {
    /// Adds the report of a later epoch, keeping the first violation of each kind.
    fileprivate mutating func merge(_ other: CheckOutcome) {
        for violation in other.violations { self.add(violation) }
        for undecided in other.undecided { self.add(undecided) }
        self.note = self.note ?? other.note
        self.judged += other.judged
        self.evidence += other.evidence
    }
}
