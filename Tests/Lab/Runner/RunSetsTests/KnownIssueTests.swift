import Checkers
import Faults
import Histories
import RunSets
import Testing
import Verdicts

/// ExploreTests has stored histories of the issues 17780 and 19179.
@Suite struct KnownIssueTests {
    private func name(
        of kind: Violation.Kind,
        _ feature: Violation.Feature? = nil,
        after faults: [String] = [],
        members: [String] = ["n1", "n2", "n3"],
        prepare: (inout History) -> Void = { _ in }
    ) throws -> String? {
        var history = History()
        history.header = HeaderKey.fields([.store: "etcd 3.5.1"])
        history.members = members
        history.events = [SymptomEvent(.installedSnapshot, of: "n1", count: 1).event(at: 1)]
        prepare(&history)
        let records = try faults.enumerated().map {
            FaultRecord(
                id: $0 + 1,
                fault: try Fault(parsing: $1),
                resolved: ["n1"],
                requestedStart: 1
            )
        }
        var violation = Violation(kind, sentence: "")
        violation.feature = feature
        let judgement = Judgement(
            course: RunCourse(of: history, faults: records),
            outcome: CheckOutcome(violations: [violation])
        )
        return Symptom.all(in: judgement).first?.name
    }

    @Test func `faults tell the issues of data and leases apart`() throws {
        #expect(
            try self.name(of: .membersDiffer, after: ["kill n1", "defrag n1"]) == "etcd issue 14685"
        )
        #expect(
            try self.name(of: .lostWrite, after: ["kill n1"], members: ["n1"]) == "etcd issue 14370"
        )
        #expect(try self.name(of: .membersDiffer, after: ["power-loss n1"]) == "etcd issue 13766")
        #expect(try self.name(of: .staleRead, after: ["pause n1"]) == "etcd issue 20418")
        #expect(try self.name(of: .leaseEarly, after: ["slow-disk n1 1s"]) == "etcd issue 15247")
        #expect(try self.name(of: .staleRead, after: ["isolate n1"]) == "stale-read")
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
