import Checkers
import Foundation
import Histories
import Platform
import TestSupport
import Testing

/// Short runs of the `transactions` and `lock` workloads on real processes.
@Suite(.serialized) struct RunTransactionsAndLocksTests {
    private func run(_ experiment: String, store: String, status: Int32) async throws -> History {
        try await Shell(experiment: experiment).run(store: store, status: status)
    }

    /// The run ends at the violation, long before its duration.
    @Test(.timeLimit(.minutes(2)))
    func `transactions finds etcd issue 18667`() async throws {
        let workload = "{kind: transactions, weights: {txn-future: 0, txn-past: 0, compact: 10}}"
        let history = try await self.run(
            "workload: \(workload)\nduration: 1m",
            store: "etcd",
            status: 1
        )
        guard case .invalid(let violation) = RevisionSweep.check(history).verdict else {
            Issue.record("the sweep found no violation")
            return
        }
        #expect(violation.kind == .failedTookEffect)
        #expect(violation.detail.contains("required revision has been compacted"))
    }

    @Test(.timeLimit(.minutes(2)))
    func `transactions holds on ternd`() async throws {
        let workload = "{kind: transactions, weights: {compact: 10}}"
        let history = try await self.run(
            "workload: \(workload)\nduration: 4s",
            store: "tern",
            status: 0
        )
        #expect(history.nestedCalls.contains { !$0.outcomes.isEmpty })
        #expect(history.labels.contains { $0.hasSuffix("required revision has been compacted") })
    }

    @Test(.timeLimit(.minutes(2)), arguments: ["etcd", "tern"])
    func `locks are exclusive`(store: String) async throws {
        var history = try await self.run(
            "workload: {kind: lock, keys: 4, ttl: 30, weights: {stall: 0}}\nrate: 300\nduration: 4s",
            store: store,
            status: 0
        )
        #expect(LockCheck.check(history).verdict == .valid)
        // Without the releases, the same acquisitions overlap.
        for index in history.lockCalls.indices where history.lockCalls[index].action.needsKey {
            history.lockCalls[index].key = nil
        }
        #expect(!LockCheck.check(history).violations.isEmpty)
    }
}
