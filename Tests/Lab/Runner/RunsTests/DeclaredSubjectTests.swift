import Histories
import Platform
import Reports
import Runs
import TestSupport
import Testing
import Timelines
import Verdicts

/// Runs on a toy that serves only with two of its three members, and whose terms rise by 10.
@Suite struct DeclaredSubjectTests {
    /// A member only holds a lock on its file, and the clients share the rest in one more file.
    private static let client = """
        import fcntl, json, os, sys
        def runs(name):
            with open(name, "a") as file:
                try:
                    fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
                except BlockingIOError:
                    return True
        def answer(request, state):
            running = [name for name in ("db1", "db2", "db3") if runs(name)]
            if request["op"] == "open":
                return {"operations": ["role"]}
            if len(running) >= 2 and state["leader"] not in running:
                state.update(leader=running[0], term=state["term"] + 10)
            if request["op"] == "role":
                role = "leader" if state["leader"] == os.environ["TERN_MEMBER"] else "follower"
                return {"role": role, "term": state["term"]}
            if len(running) < 2:
                return {"outcome": "fail", "error": "no quorum"}
            elements = state.setdefault(request["key"], [])
            elements += [request["value"]] if request["op"] == "add" else []
            return {"values": elements}
        for line in sys.stdin:
            request = json.loads(line)
            with open("lock", "a") as lock:
                fcntl.flock(lock, fcntl.LOCK_EX)
                state = json.load(open("state")) if os.path.exists("state") else {"leader": None, "term": 0}
                result = answer(request, state)
                with open("state.new", "w") as file:
                    json.dump(state, file)
                os.replace("state.new", "state")
            print(json.dumps({"id": request["id"], "outcome": "ok", **result}), flush=True)
        """

    /// Half of the requests are reads, so that some fall outside the fault with any seed.
    private func run(declaring key: String, _ fault: String) async throws -> RunEvaluation {
        let shell = try Shell(
            experiment: """
                workload: {kind: set, weights: {add: 1, list: 1}}
                duration: 7s
                rate: 20
                clients: 3
                clientTimeout: 5s
                schedule: [{at: 1s, fault: "\(fault)", for: 4s}]
                """,
            cluster: "./system.yaml"
        )
        let cluster = """
            apiVersion: tern/v1
            kind: Cluster
            name: toy
            system:
              name: toy
              client: [/usr/bin/python3, client.py]
              services:
                - {name: db, command: [flock, -F, "{name}", sleep, "600"], role: client, \(key)}
                - {name: other, command: [sleep, "600"], members: 2}
            """
        try shell.write(cluster, to: "system.yaml")
        try shell.write(Self.client, to: "client.py")
        let result = try await shell.tern("run", "try.yaml")
        #expect(result.status == 0, "\(result.output)\(result.errors)")
        return RunRecord(ofFile: try shell.history()).evaluation()
    }

    @Test func `with a quorum and no terms, the time without a majority does not count`()
        async throws
    {
        let analysis = try await self.run(declaring: "quorum: majority", "kill @followers").analysis
        let outage = try #require(analysis.writes.longestOutage(during: 0..<analysis.duration))
        #expect(analysis.majority.gaps.count == 1)
        #expect(analysis.writes.outages.contains { $0.withoutQuorum > 3_000_000_000 })
        #expect(outage.counted.length < 3_000_000_000)
        #expect(analysis.timeline.leaders.allSatisfy { analysis.timeline.terms[$0.term] == nil })
    }

    @Test func `with terms and no quorum, the report has its terms`() async throws {
        let evaluation = try await self.run(declaring: "terms: true", "kill @leader")
        let analysis = evaluation.analysis
        let leaders = analysis.timeline.leaders.filter { !$0.member.isEmpty }
        #expect(leaders.map { analysis.timeline.terms[$0.term] } == [10, 20])
        #expect(analysis.outages.map(\.termsBurnt) == [10] && !analysis.timeline.hasQuorums)
        let report = RunReport(evaluation, details: RunDetails())
        #expect(report.text(as: .markdown).contains("term 20"))
        #expect(report.text(as: .json).contains(/"term": ?20/))
    }
}
