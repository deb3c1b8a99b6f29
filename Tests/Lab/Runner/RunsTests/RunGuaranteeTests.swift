import Checkers
import Foundation
import Histories
import Platform
import Reports
import TestSupport
import Testing

/// Whole runs whose watches, leases and users are judged, on real processes that lose their leader.
///
/// The schedules are sequential, so a long election does not shorten the load after it.
@Suite(.serialized) struct RunGuaranteeTests {
    private func run(
        _ experiment: String,
        store: String,
        cluster: String = "three"
    ) async throws -> History {
        try await Shell(experiment: experiment, cluster: cluster).run(store: store)
    }

    /// etcd 3.4.23 answers requests for progress before the events (#15220), and leaves out deletions
    /// at the revision it was compacted to (#18089): it is spared both.
    @Test(.timeLimit(.minutes(2)), arguments: ["etcd", "tern"])
    func `watches keep their promises when the leader dies`(store: String) async throws {
        let weights = store == "etcd" ? ", weights: {progress: 0, compact: 0}" : ""
        let history = try await self.run(
            """
            workload: {kind: watch, keys: 8\(weights)}
            rate: 120
            duration: 9s
            sequential: true
            schedule: [{at: 1s, fault: kill @leader, for: 1s}]
            expectations: {linearizable: true, watch: true}
            """,
            store: store
        )
        #expect(history.watches.count > 12)
        #expect(history.watchEvents.count > 200)
        let kinds = Set(history.watchBatches.map(\.kind))
        #expect(kinds.isSuperset(of: [.events, .created, .broken]))
        // Told of less, or of something twice, the same history fails.
        let victim = try #require(history.watchBatches.firstIndex { $0.events.count == 1 })
        var tampered = history
        let batch = tampered.watchBatches[victim]
        tampered.receive(
            process: batch.process,
            member: batch.member,
            watch: batch.watch,
            revision: batch.revision,
            events: Array(tampered.watchEvents[batch.events]),
            at: batch.time
        )
        let kindsFound = WatchCheck.check(tampered).violations.map(\.kind)
        #expect(kindsFound.contains(.watchUnique), "\(kindsFound)")
    }

    @Test(.timeLimit(.minutes(2)), arguments: ["etcd", "tern"])
    func `leases keep their promises when the leader dies`(store: String) async throws {
        let history = try await self.run(
            """
            workload: {kind: lease, ttl: 1}
            rate: 120
            duration: 11s
            sequential: true
            schedule: [{at: 1s, fault: kill @leader, for: 1s}]
            expectations: {linearizable: true, watch: true, lease: true}
            """,
            store: store
        )
        let report = LeaseCheck.check(history)
        #expect(report.judged > 10)
        // A grant that promised an hour: whatever ended without being revoked ended too early.
        var tampered = history
        for index in tampered.leaseCalls.indices
        where tampered.leaseCalls[index].request.action == .grant {
            tampered.leaseCalls[index].answer?.ttl = 3_600
        }
        let kinds = LeaseCheck.check(tampered).violations.map(\.kind)
        #expect(kinds.contains(.leaseEarly), "\(kinds)")
    }

    @Test(.timeLimit(.minutes(2)))
    func `users are served as their rights are when the leader dies`() async throws {
        let history = try await self.run(
            """
            workload: {kind: users, weights: {change: 80}}
            rate: 50
            duration: 12s
            sequential: true
            schedule: [{at: 1s, fault: kill @leader, for: 1s}]
            """,
            store: "tern",
            cluster: "secure"
        )
        #expect(RightsCheck.check(history).judged > 20)
        // Had one user made the other's requests, some would have been answered and some denied wrongly.
        var tampered = history
        let (ann, bob) = (tampered.label("ann"), tampered.label("bob"))
        for index in tampered.operations.indices where tampered.operations[index].user != 0 {
            tampered.operations[index].user = tampered.operations[index].user == ann ? bob : ann
        }
        #expect(!RightsCheck.check(tampered).violations.isEmpty)
    }
}
