import Checkers
import Histories
import Timelines
import Workloads

/// Lists that transactions read and append to.
struct AppendModel: ValueModel {
    /// No more than a transaction of the workload has, so that a slow database answers in time.
    private static let keysPerFinalRead = 4

    let verbs = Verb.ofLists
    let writeVerb = Verb.append
    let readVerb = Verb.readList
    let keepsEveryWrite = true
    let writeNoun = "write"

    func canary() -> any CanarySource { AppendCanary() }

    func finalReads(of keys: [Symbol], symbols: inout SymbolTable) -> [WorkloadOperation.Request] {
        stride(from: 0, to: keys.count, by: Self.keysPerFinalRead).map { start in
            .values(
                keys[start...].prefix(Self.keysPerFinalRead).map { ValueStep(.readList, key: $0) }
            )
        }
    }

    func check(
        _ analysis: RunAnalysis,
        against expectations: Expectations,
        effort _: RunEvaluation.Effort
    ) -> DataCheck {
        let history = analysis.history
        let level = expectations.isolation ?? .strict
        // An experiment cannot schedule a restore, but a user can start one during the run.
        guard analysis.epochs.all.count <= 1 else {
            let doubt = Undecided(.restore, "Transactions cannot be checked across a restore.")
            return DataCheck(
                results: CheckerResults(order: .unknown(doubt), of: history),
                name: .isolation,
                expected: .isolation(level)
            )
        }
        // Another tool's history marks no read as final.
        let isImported = history.imported != nil
        let losses = isImported ? nil : RunLosses(of: analysis)
        let check = IsolationCheck(of: history, final: losses?.final)
        let outcome = check.outcome(at: level)
        var results = CheckerResults(order: outcome.verdict, finalElements: losses, of: history)
        results.furtherViolations = Array(outcome.violations.dropFirst())
        var data = DataCheck(
            results: results,
            name: .isolation,
            expected: .isolation(level),
            observed: check.isStrongestLevelKnown ? .isolation(check.strongestLevel) : nil
        )
        if isImported { data.importedSummary = ImportedSummary(check, at: level, of: history) }
        return data
    }
}

extension CheckName {
    package static let isolation = Self("isolation", "Isolation") { result, _ in
        guard case .isolation(let expected) = result.expected,
            case .isolation(let strongest?) = result.observed
        else {
            return "The transactions met their isolation level"
        }
        let claim = "The transactions met \(expected.words)"
        if strongest > expected { return "\(claim), and even \(strongest.words)" }
        return strongest == .strict ? claim : "\(claim), and no stronger level"
    }
}
