import Histories
import LabEvents
import TestSupport
import Testing
import Verdicts

/// The client of the Kubernetes API derives the revisions that the checkers judge, so it meets a real apiserver.
@Suite struct APIClientTests {
    static let hasAPIServer = (try? ToolLookup.find("kube-apiserver", override: "")) != nil

    @Test(.enabled(if: APIClientTests.hasAPIServer, "needs kube-apiserver"))
    func `a run through an apiserver holds, and a stale object in it does not`() async throws {
        let shell = try Shell(
            experiment:
                "workload: {kind: api, keys: 2, pageSize: 1}\nrate: 30\nclients: 4\nclientTimeout: 5s\nduration: 8s\n"
                + "sequential: true\nschedule: [{at: 3s, fault: kill @leader, for: 1s}]\nexpectations: {linearizable: true, watch: true}",
            cluster: "cluster.yaml"
        )
        try shell.write(
            "apiVersion: tern/v1\nkind: Cluster\nname: api\nmembers: 3\nkubernetes: {apiservers: 1}",
            to: "cluster.yaml"
        )
        var history = try await shell.run(store: "tern")
        let answered = history.operations.filter { $0.outcome == .ok }
        let hasConflict = answered.contains { !$0.compares.isEmpty && !$0.succeeded }
        #expect(
            hasConflict && answered.count(where: history.wrote) > 10
                && history.watchEvents.count > 10
        )

        let limits = try #require(Expectations.recorded(in: history)).expectations
        #expect(limits.apiReads && !history.events(of: APIReadEvent.self).isEmpty)

        let read = try #require(
            answered.last {
                history.operationClass($0) == .read
                    && history.results[$0.results].first?.keyValues.isEmpty == false
            }
        )
        history.keyValues[history.results[read.results.lowerBound].keyValues.lowerBound]
            .modRevision -= 1
        #expect(RunEvaluation(of: history, against: limits).status == .violated)
    }
}
