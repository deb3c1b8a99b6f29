import Checkers
import Faults
import Histories
import LabEvents
import RunSets
import Testing
import Timelines
import Verdicts

/// ExploreTests has stored histories of the issues 17780 and 19179.
@Suite struct KnownIssueTests {
    private func name(
        of kind: Violation.Kind,
        _ feature: Violation.Feature? = nil,
        after faults: [String] = [],
        members: [String] = ["n1", "n2", "n3"],
        release: String = "3.5.1",
        witness: [OperationID]? = nil,
        snapshotOn: String = "n1",
        prepare: (inout History) -> Void = { _ in }
    ) throws -> String? {
        var history = History()
        history.header = HeaderKey.fields([.store: "etcd \(release)"])
        history.members = members
        history.events = [SymptomEvent(.installedSnapshot, of: snapshotOn, count: 1).event(at: 1)]
        prepare(&history)
        // By default, the witness is a response of n1.
        if witness == nil { Self.put(at: 2, into: &history) }
        let records = try faults.enumerated().map {
            FaultRecord(
                id: $0 + 1,
                fault: try Fault(parsing: $1),
                resolved: [String($1.split(separator: " ")[1])],
                requestedStart: 1
            )
        }
        var violation = Violation(kind, sentence: "")
        (violation.feature, violation.witness) = (
            feature, witness ?? [history.operations.count - 1]
        )
        let evaluation = RunEvaluation(
            analysis: RunAnalysis(of: history, faults: records),
            outcome: CheckOutcome(violations: [violation])
        )
        return Symptom.all(in: evaluation).first?.name
    }

    /// Adds a put that was answered at a revision, or that failed on a read of a compacted revision.
    private static func put(at revision: Int64?, into history: inout History) {
        let key = history.symbols.intern("k")
        let step = Step.put(key: key, value: key, lease: 0, wantsPrevious: false)
        let id = history.invoke(
            process: 0,
            member: 0,
            label: 0,
            transaction: Transaction(success: [step]),
            at: 0
        )
        guard let revision else {
            _ = history.label("write")
            let error = history.label("etcdserver: mvcc: required revision has been compacted")
            return history.complete(id, outcome: .fail, error: error, at: 2)
        }
        history.complete(
            id,
            with: TransactionAnswer(revision: revision, term: 2, results: [.init()]),
            at: 2
        )
    }

    @Test(arguments: [(Int64(99), "etcd issue 14370"), (2, "duplicate-revision")])
    func `the loss of all data is no known issue`(revision: Int64, name: String) throws {
        let found = try self.name(
            of: .duplicateRevision,
            after: ["kill n1"],
            members: ["n1"],
            witness: [1, 2]
        ) {
            for answer in [nil, 100, revision] { Self.put(at: answer, into: &$0) }
        }
        #expect(found == name)
    }

    @Test(arguments: [(Int64(99), "etcd issue 13766"), (2, "duplicate-revision")])
    func `the loss of all data is no divergence`(revision: Int64, name: String) throws {
        let found = try self.name(
            of: .duplicateRevision,
            after: ["kill n1 --at @apply"],
            witness: [0, 2]
        ) {
            for answer in [revision, 100, revision] { Self.put(at: answer, into: &$0) }
        }
        #expect(found == name)
    }

    @Test func `a failed transaction is a known issue only if it failed on a revision`() throws {
        for (witness, name) in [(0, "etcd issue 18667"), (nil, "failed-took-effect")]
            as [(OperationID?, String)]
        {
            let found = try self.name(of: .failedTookEffect, witness: witness.map { [$0] } ?? []) {
                Self.put(at: nil, into: &$0)
            }
            #expect(found == name)
        }
    }

    @Test func `a release with the fix gets no label`() throws {
        #expect(try self.name(of: .watchBookmarkable, release: "3.5.7") == "etcd issue 15220")
        #expect(try self.name(of: .watchBookmarkable, release: "3.5.8") == "watch-bookmarkable")
    }

    @Test func `faults tell the issues of data and leases apart`() throws {
        #expect(
            try self.name(of: .membersDiffer, after: ["defrag n1", "kill n1"]) == "etcd issue 14685"
        )
        #expect(
            try self.name(of: .membersDiffer, after: ["kill n1 --at @apply"]) == "etcd issue 13766"
        )
        #expect(try self.name(of: .membersDiffer, after: ["kill n1"]) == "members-differ")
        #expect(try self.name(of: .staleRead, after: ["pause n1"]) == "etcd issue 20418")
        #expect(try self.name(of: .leaseEarly, after: ["slow-disk n1 1s"]) == "etcd issue 15247")
        #expect(try self.name(of: .staleRead, after: ["isolate n1"]) == "stale-read")
    }

    @Test func `a cause on another member gives no label`() throws {
        #expect(
            try self.name(of: .membersDiffer, after: ["defrag n3", "kill n1"]) == "members-differ"
        )
        #expect(try self.name(of: .staleRead, after: ["pause n2"]) == "stale-read")
        #expect(try self.name(of: .watchUnique, snapshotOn: "n2") == "watch-unique")
        #expect(
            try self.name(of: .watchResumable, .earlyEvent, snapshotOn: "n2") == "watch-resumable"
        )
    }

    @Test(arguments: [("n1", "watch-bookmarkable"), ("n2", "etcd issue 15220")])
    func `a watch through an upgraded member gets no label`(upgraded: String, name: String) throws {
        let entries = ["n1", "n2"].map {
            RosterEvent.Entry(
                member: $0,
                isLearner: false,
                kind: "etcd",
                version: $0 == upgraded ? "3.6.14" : "3.5.1"
            )
        }
        let found = try self.name(of: .watchBookmarkable) {
            $0.events.append(RosterEvent(entries: entries).event(at: -60_000_000_000))
        }
        #expect(found == name)
    }

    @Test(arguments: [
        (["kill n1"], "etcd issue 19179"), (["kill n2"], "watch-reliable"), ([], "watch-reliable"),
    ])
    func `a resumed compaction needs a restart`(faults: [String], name: String) throws {
        let found = try self.name(
            of: .watchReliable,
            .missedDeletion(revision: 7),
            after: faults,
            release: "3.5.16"
        ) {
            _ = $0.invoke(process: 0, member: 0, label: 0, compactingTo: 7, at: 1)
        }
        #expect(found == name)
    }

    @Test func `features tell the issues of watches apart`() throws {
        #expect(try self.name(of: .watchBookmarkable) == "etcd issue 15220")
        #expect(try self.name(of: .watchRevision, .staleProgress) == "etcd issue 15220")
        #expect(try self.name(of: .watchRevision) == "watch-revision")
        #expect(try self.name(of: .watchResumable, .needlessCancellation) == "etcd issue 15271")
        #expect(try self.name(of: .watchResumable, .earlyEvent) == "etcd issue 20221")
        for (revision, name) in [(Int64(7), "etcd issue 18089"), (8, "watch-reliable")] {
            let found = try self.name(of: .watchReliable, .missedDeletion(revision: revision)) {
                _ = $0.invoke(process: 0, member: 0, label: 0, compactingTo: 7, at: 1)
            }
            #expect(found == name)
        }
    }
}
