import Checkers
import Histories
import Timelines
import Workloads

/// Keys with revisions, and the watches, leases, locks and permissions of etcd's API.
struct EtcdModel: DataModel {
    let hasRevisions = true
    let hasTransactions = false
    let countsLostWrites = true
    let writeNoun = "put"

    func canary() -> any CanarySource { Canary() }

    func write(_ value: Symbol, to key: Symbol) -> WorkloadOperation.Request {
        let put = Step.put(key: key, value: value, lease: 0, wantsPrevious: false)
        return .transaction(Transaction(success: [put]), isSerializable: false)
    }

    func read(_ key: Symbol) -> WorkloadOperation.Request {
        .transaction(Transaction(success: [.range(RangeStep(key: key))]), isSerializable: false)
    }

    func finalReads(of _: [Symbol], symbols: inout SymbolTable) -> [WorkloadOperation.Request] {
        [WorkloadOperation.readEverything(symbols: &symbols).request]
    }

    /// The final reads are linearizable, so no member is behind.
    func unsettledKeys(in _: History) -> [Symbol] { [] }

    func check(
        _ analysis: RunAnalysis,
        against expectations: Expectations,
        effort: RunEvaluation.Effort
    ) -> DataCheck {
        var check: DataCheck
        if analysis.epochs.all.count > 1 {
            let likely = PlacedHistory(analysis.history, analysis.epochs)
            let (results, placed) = CheckerResults.search(
                likely,
                against: expectations,
                effort: effort
            )
            check = DataCheck(
                results: results,
                restores: RestoreOutcome.all(of: placed, analysis: analysis)
            )
        } else {
            let leases = LeaseOptions(expectations, of: analysis.history)
            let results = CheckerResults(
                of: analysis.history,
                against: expectations,
                leases: leases,
                effort: effort
            )
            check = DataCheck(results: results)
        }
        if expectations.apiReads { check.results.addAPIRules(for: analysis.history) }
        if check.results.outcomes[.lock] != nil { check.name = .lock }
        return check
    }
}
