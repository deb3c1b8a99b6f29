import Checkers
import Faults
import Histories
import LabEvents
import Timelines

extension Expectations {
    /// One result for each expectation, in the order of the reports.
    func results(
        of data: DataCheck,
        model: any DataModel,
        analysis: RunAnalysis,
        digests: DigestComparison
    ) -> [ExpectationResult] {
        let checks = data.results
        let load = LoadTally(of: analysis.history)
        let checksAPIReads = self.apiReads && self.linearizable
        let checksOrder = self.checksOrder && data.properties == nil
        var checkers: [(any Checker)?] = [
            checksOrder ? OrderChecker(data: data, model: model, load: load) : nil,
            checksAPIReads ? PagedListChecker(checks: checks) : nil,
            checksAPIReads ? ResourceVersionChecker(checks: checks) : nil,
            self.watch ? WatchChecker(report: checks.outcomes[.watch]) : nil,
            self.apiReads && self.watch ? BookmarkChecker(report: checks.outcomes[.watch]) : nil,
            self.lease ? LeaseChecker(report: checks.outcomes[.lease], load: load) : nil,
            self.users ? PermissionChecker(report: checks.outcomes[.users]) : nil,
            self.lostAcks.map {
                LostWriteChecker(limit: $0, checks: checks, model: model, load: load)
            },
            self.exitStatus.map { ExitChecker(status: $0, services: self.serviceInstances) },
            analysis.program.holders.isObserved ? TakeoverChecker(limit: self.takeoverWithin) : nil,
            self.takeoverWithin.map { TakeoverLimit(limit: $0) },
            self.exclusive ? analysis.exclusivity : nil,
            self.convergesWithin != nil || analysis.program.declaresKeys
                ? ConvergenceCheck(
                    analysis.history,
                    faults: analysis.faults,
                    limit: self.convergesWithin
                ) : nil,
            self.forbiddenLogs.isEmpty ? nil : ForbiddenLogChecker(texts: self.forbiddenLogs),
            self.requiredLogs.isEmpty ? nil : RequiredLogChecker(texts: self.requiredLogs),
        ]
        for limit in self.limits(in: analysis) { checkers.append(limit) }
        checkers.append(self.failedRequests)
        if self.agreement { checkers.append(AgreementChecker()) }
        if !digests.isEmpty { checkers.append(DigestChecker(comparison: digests)) }
        if self.progress { checkers.append(ProgressChecker()) }
        var results = checkers.compactMap(\.self).map { checker in
            guard let feature = checker.feature, analysis.history.storeLacks(feature.rawValue)
            else {
                return checker.result(of: analysis)
            }
            return ExpectationResult.notApplicable("the store lacks \(feature.rawValue)").named(
                checker.name,
                expected: checker.expected
            )
        }
        results = (data.properties ?? []) + results
        let hasTriedProgress = !analysis.history.events(of: ProgressEvent.self).isEmpty
        if !hasTriedProgress, results.contains(where: { $0.status == .violated }),
            let index = results.firstIndex(where: { $0.name == .progress })
        {
            let cause =
                analysis.isUnfinished ? "the run was interrupted" : "the run ended at its violation"
            results[index] = ExpectationResult.notApplicable(cause)
                .named(.progress)
        }
        if results.contains(where: { $0.status == .violated }) {
            // After a violation that it finds at once, the lab waits neither for a holder nor for a program's exit.
            let holders = analysis.program.holders
            let hasWaited =
                hasTriedProgress || holders.takeovers.contains { $0.waited > holders.patience }
            let isTooSlow = results.contains {
                $0.name == .takeoverWithin && $0.status == .violated
            }
            for (index, result) in results.enumerated()
            where [.takeovers, .exitStatus].contains(result.name) && result.status == .inconclusive
                && !hasWaited || result.name == .takeovers && isTooSlow
            {
                let cause =
                    result.name == .takeovers && isTooSlow
                    ? "the stricter check takeoverWithin has failed"
                    : "the run ended at its violation"
                results[index] = ExpectationResult.notApplicable(cause)
                    .named(result.name, expected: result.expected)
            }
        }
        let versions = ExpectationResult.notApplicable("the store lacks version").named(
            .keyVersions
        )
        return results + (analysis.history.lacksVersions ? [versions] : [])
    }
}
