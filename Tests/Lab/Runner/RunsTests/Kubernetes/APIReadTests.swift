import Checkers
import Histories
import LabEvents
import Testing
import Timelines
import Verdicts
import Workloads

/// Pages, reads at a `resourceVersion` and bookmarks, from the HTTP responses to the verdict.
@Suite struct APIReadTests {
    typealias Behavior = ForgingAPIServer.Behavior

    private static let forgeries: [(Behavior, CheckName, String)] = [
        (.pageOmitsObject, .pagedLists, "pages that contradict the writes"),
        (.pageHasNewerObjects, .pagedLists, "pages that contradict the writes"),
        (.lostToken, .pagedLists, "pages that contradict the writes"),
        (.pageRepeatsObject, .pagedLists, "an object twice"),
        (.pageHasNewerVersion, .pagedLists, "different resourceVersions"),
        (.oldList, .resourceVersions, "a list with data older than its resourceVersion"),
        (.oldObjectsInList, .resourceVersions, "lacks an acknowledged write"),
        (.oldGet, .resourceVersions, "a get with data older than its resourceVersion"),
        (.falseAbsence, .resourceVersions, "a get with data older than its resourceVersion"),
        (.exactIgnored, .resourceVersions, "newer than its exact resourceVersion"),
        (.bookmarkBeforeEvents, .bookmarks, "a bookmark ahead of its events"),
        (.bookmarkWithoutEvents, .bookmarks, "a bookmark ahead of its events"),
        (.futureBookmark, .bookmarks, "a bookmark ahead of its events"),
    ]

    private func judge(_ history: History) throws -> RunEvaluation {
        RunEvaluation(
            of: history,
            against: try #require(Expectations.recorded(in: history)).expectations
        )
    }

    @Test(arguments: Self.forgeries)
    func `a forged response is a violation`(
        behavior: Behavior,
        check: CheckName,
        words: String
    ) async throws {
        let evaluation = try self.judge(await ForgedRun.history(with: behavior))
        #expect(evaluation.status == .violated)
        #expect(evaluation.reason.contains(words))
        #expect(evaluation.results.first { $0.name == check }?.status == .violated)
        #expect(try !#require(evaluation.outcome.violations.first).witness.isEmpty)
    }

    @Test(arguments: [Behavior.correct, .shortPages])
    func `stale caches and short pages hold, with every check applied`(
        behavior: Behavior
    ) async throws {
        let evaluation = try self.judge(await ForgedRun.history(with: behavior))
        #expect(evaluation.status == .holds, "\(evaluation.sentence)")
        let applied = Set(evaluation.results.filter(\.isApplicable).map(\.name))
        #expect(applied.isSuperset(of: [.pagedLists, .resourceVersions, .bookmarks]))
    }

    @Test(arguments: zip([Behavior.expiredVersions, .frozenCache], [APIRefusal.expired, .future]))
    func `a refused version is no failed request`(
        behavior: Behavior,
        refusal: APIRefusal
    ) async throws {
        let history = try await ForgedRun.history(with: behavior)
        let evaluation = try self.judge(history)
        #expect(history.labels.contains(refusal.rawValue))
        #expect(evaluation.status == .holds, "\(evaluation.sentence)")
        #expect(evaluation.analysis.failedRequests.total.failed == 0)
    }

    @Test(arguments: zip([Behavior.noBookmarks, .noLimit], [CheckName.bookmarks, .pagedLists]))
    func `a check without evidence is not met`(behavior: Behavior, check: CheckName) async throws {
        let evaluation = try self.judge(await ForgedRun.history(with: behavior))
        #expect(evaluation.status != .violated)
        #expect(evaluation.results.filter { !$0.isApplicable }.map(\.name) == [check])
    }

    @Test(arguments: [true, false])
    func `only a read at a version may show data from before a restore`(
        namesVersion: Bool
    ) async throws {
        var history = try await ForgedRun.history(with: .correct)
        var read = try #require(history.operations.last { $0.isSerializable && $0.outcome == .ok })
        let time: Int64 = 10_000_000_000
        let restore = RestoreEvent(revision: 2, bump: 1_000, compacted: true, backupTime: time - 1)
        history.events.append(restore.event(at: time))
        read.call = time + 1
        read.ret = time + 2
        read.isSerializable = namesVersion
        history.operations.append(read)
        #expect(try self.judge(history).outcome.violations.isEmpty == namesVersion)
    }

    @Test func `a file that weights a basic action gets other actions only by name`() {
        let options = WorkloadOptions(
            kind: .api,
            weights: [.init("get", 0), .init("list-exact", 1)]
        )
        #expect(
            options.requestActions == [
                "create", "update", "delete", "list", "create-once", "list-exact",
            ]
        )
    }
}
