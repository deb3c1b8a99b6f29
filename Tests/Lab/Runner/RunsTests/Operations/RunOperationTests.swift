import Experiments
import Clusters
import Faults
import Histories
import LabEvents
import Platform
import Runs
import TestSupport
import Testing
import Verdicts

@Suite struct RunOperationTests {
    private static let replacement = """
        rate: 60
        clients: 3
        workload: {weights: {read: 0, cas: 0, cas-revision: 0, list: 0, delete: 0, txn: 0}}
        schedule:
        - {at: 200ms, fault: backup first.db}
        - {at: 400ms, fault: replace n3}

        """

    @Test func `a run with a replacement and a restore holds`() async throws {
        let rest =
            "- {at: 500ms, fault: compact}\n- {at: 2s, fault: restore first.db}\nsequential: true\nduration: 5s"
        let shell = try Shell(experiment: Self.replacement + rest, cluster: "ops.yaml")
        try shell.writeCluster(members: "3")
        let history = try await shell.run(store: "tern")
        #expect(history.faults.map(\.fault.kind) == [.backup, .replace, .compact, .restore])
        #expect(history.faults.allSatisfy { $0.outcome == .effective })
        let compaction = try #require(history.operations.first { $0.kind == .compaction })
        #expect(history.faults[2].window(until: .max).contains(compaction.call))
        let restore = try #require(RunEvaluation(of: history, against: .undeclared).restores.first)
        #expect(restore.restore.backupTime != nil && !restore.lostWrites.isEmpty)
    }

    /// Each comparison has about one chance in four of meeting a compaction at a revision without keys.
    @Test func `a running compaction of etcd is not taken for different data`() async throws {
        let shell = try Shell(
            experiment: """
                flags: {experimental-compaction-batch-limit: 1, strict-reconfig-check: false}
                workload: {kind: watch, keys: 2, compactNewest: true, weights: {put: 20, delete: 60, txn: 0, compact: 3}}
                expectations: {watch: false}
                clients: 4
                rate: 200
                duration: 12s
                schedule:
                - {at: 2s, fault: replace n3}
                - {at: 6s, fault: replace n2, optional: true}
                - {at: 10s, fault: replace n1, optional: true}
                """
        )
        // On a busy machine a run can end without a comparison that two members answered in time.
        for _ in 0..<4 {
            let result = try await shell.tern("run", "try.yaml", "--store", "etcd")
            #expect(!result.output.contains("different data"), "\(result.output)")
            try #require(try shell.hasRecovered(), "\(result.output)")
            if try !shell.history().events(of: EarlyAgreement.self).isEmpty { return }
        }
        Issue.record("no run compared the members under load")
    }

    /// Before it joins, the new member serves a restored backup until it has acknowledged a write.
    @Test func `a write that is lost during a replacement is caught`() async throws {
        let shell = try Shell(experiment: Self.replacement + "duration: 1m", cluster: "ops.yaml")
        let (run, stray) = (shell.latest.path, shell.path("stray"))
        let prologue = """
            case $* in *--initial-cluster-state=existing*)
                for word; do case $word in --listen-client-urls=*) url=${word#*=} ;; esac; done
                "\(try BuiltTool.path("ternctl"))" snapshot restore "\(run)/first.db" --data-dir "\(stray)" \\
                    --bump-revision 7000000 --mark-compacted
                env -i "\(try BuiltTool.path("ternd"))" --data-dir "\(stray)" --listen-client-urls "$url" \\
                    --advertise-client-urls "$url" --listen-peer-urls http://127.0.0.1:0 &
                until grep -Eq '"revision": ?7[0-9]{6}' "\(run)/history.jsonl"; do sleep 0.05; done
                kill -9 $!
                wait
            esac
            """
        try shell.writeCluster(members: "3", prologue: prologue)
        let history = try await shell.run(store: "tern", status: 1)
        let replacement = try #require(history.faults.first { $0.fault.kind == .replace })
        let lost = try #require(LostWrites(history)).operations.map { history.operations[$0] }
        #expect(Set(lost.map { history.members[Int($0.member)] }) == ["n3"])
        #expect(lost.allSatisfy { replacement.window(until: .max).contains($0.ret) })
    }
}
