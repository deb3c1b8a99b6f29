import Checkers
import Histories
import Timelines

/// The data model's check of the order of operations, such as linearizability.
struct OrderChecker: Checker {
    let data: DataCheck
    let model: any DataModel
    let load: LoadTally

    var name: CheckName { self.data.name }
    var expected: ExpectationResult.Limit { self.data.expected }

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        if var failure = ExpectationResult(self.data.results.order) {
            if let observed = self.data.observed { failure.observed = observed }
            return failure
        }
        let (history, load) = (analysis.history, self.load)
        // Another tool's history has no load that the lab could count.
        guard history.imported == nil else {
            return .met([Evidence(self.data.results.sweep.ok, "operation")])
        }
        let unread = load.reads.failure("read", in: history)
        let unwritten = load.puts.failure(self.model.writeNoun, in: history)
        if unread ?? unwritten == nil, let failure = load.failedAction(in: history) {
            return .undecided(failure)
        }
        if self.model.hasTransactions {
            return .met(
                [
                    Evidence(load.commits, "committed transaction"),
                    Evidence(load.reads.served, "with reads", plural: "with reads", ifNone: unread),
                    Evidence(
                        load.writes,
                        "with appends",
                        plural: "with appends",
                        ifNone: unwritten
                    ),
                    Evidence(load.aborts, "abort"),
                ],
                observed: self.data.observed ?? .yes
            )
        }
        let lock = self.data.results.outcomes[.lock]
        return .met(
            (lock.map { [Evidence($0.judged, "acquisition")] } ?? [])
                + [
                    Evidence(load.reads.served, "read", ifNone: unread),
                    Evidence(load.writes, "write", ifNone: unwritten),
                ],
            observed: self.data.observed ?? .yes,
            note: lock?.note ?? ""
        )
    }
}

struct WatchChecker: Checker {
    let name = CheckName.watch
    let report: CheckOutcome?

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        guard let report = self.report else { return .notApplicable("no watch") }
        let history = analysis.history
        let batches = history.watchBatches.filter { $0.process < History.firstFinalReadProcess }
        let reason = batches.last { $0.reason != 0 }.map {
            "; the last error was \"\(history.labels[Int($0.reason)])\""
        }
        return ExpectationResult(report.verdict)
            ?? .met([
                Evidence(batches.count { $0.kind == .created }, "watch", plural: "watches"),
                Evidence(
                    batches.reduce(0) { $0 + $1.events.count },
                    "event",
                    ifNone: "No watch received an event\(reason ?? "")."
                ),
            ])
    }
}

struct LeaseChecker: Checker {
    let name = CheckName.lease
    let report: CheckOutcome?
    let load: LoadTally

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        guard let report = self.report else { return .notApplicable("no lease") }
        let grants = self.load.grants
        return ExpectationResult(report.verdict)
            ?? .met([
                Evidence(
                    grants.served,
                    "lease",
                    ifNone: grants.failure("lease grant", in: analysis.history)
                ),
                Evidence(report.evidence, "response"),
            ])
    }
}

struct PermissionChecker: Checker {
    let name = CheckName.users
    let report: CheckOutcome?

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        guard let report = self.report else { return .notApplicable("no user") }
        return ExpectationResult(report.verdict) ?? .met([Evidence(report.judged, "request")])
    }
}
