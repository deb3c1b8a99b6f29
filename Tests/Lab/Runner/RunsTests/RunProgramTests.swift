import Experiments
import Faults
import Histories
import LabEvents
import Platform
import Runs
import TestSupport
import Testing
import Timelines

@Suite(.serialized) struct RunProgramTests {
    private func shell(_ lines: String) throws -> Shell {
        try Shell(
            experiment: "rate: 30\nclients: 1\nflags: {election-timeout: 500}\n" + lines,
            cluster: "one"
        )
    }

    @Test(arguments: [("trusting", Int32(1)), ("fenced", 0)])
    func `a pause catches only the example that trusts its lease`(
        _ name: String,
        _ status: Int32
    ) async throws {
        let shell = try self.shell(
            """
            duration: 12s
            sequential: true
            schedule: [{at: 0s, fault: pause @holder, for: lease}, {at: 6s, fault: pause @holder, for: lease}]
            expectations: {exclusive: true}
            """
        )
        let root = (0..<5).reduce(#filePath) { path, _ in Files.parent(of: path) }
        let script = "exec python3 -B '\(root)/examples/election/\(name).py'"
        let output = try await shell.expect(status, "run try.yaml --instances 2", script: script)
        #expect(output.contains("after the later holder") == (status == 1))
        #expect(try Files.readText(shell.latest.report).contains("claims ledger"))
        try await shell.expect(status, "check \(shell.latest.history)")
    }

    @Test func `instances are faulted one by one, and leave no process behind`() async throws {
        let shell = try self.shell(
            """
            duration: 3s
            schedule:
              - {at: 0s, fault: cut app2 n1}
              - {at: 1s, fault: kill app3, for: 100ms}
            """
        )
        let script = """
            sleep 100 & echo $! >>children
            until grep -q '"fault"' "$TERN_SHARED_DIR/../history.jsonl"; do sleep 0.05; done
            curl -s --noproxy '*' -m 1 "$ETCDCTL_ENDPOINTS/version" || echo unreachable
            wait
            """
        try await shell.expect(0, "run try.yaml --instances 3 --service", script: script)
        #expect(try Files.readText(shell.latest.file("logs/app1.log")).contains("etcdserver"))
        #expect(try Files.readText(shell.latest.file("logs/app2.log")).contains("unreachable"))
        let history = try shell.history()
        #expect(history.header.contains { $0.name == "flag.election-timeout" && $0.value == "500" })
        #expect(RunAnalysis(of: history).outages.allSatisfy { $0.leadership == .notHit })
        let children = try Files.readText("\(shell.scratch.path)/children").split(separator: "\n")
            .compactMap { Int32($0) }
        #expect(children.count == 4)
        #expect(children.allSatisfy { ProcessTable.state(of: $0)?.isZombie ?? true })
    }

    @Test func `the probes notice faults that do nothing`() async throws {
        let shell = try self.shell(
            "duration: 500ms\nschedule: [{at: 0s, fault: isolate @apps}, {at: 0s, fault: pause app1}, {at: 0s, fault: kill app2}]"
        )
        try await shell.expect(
            2,
            "run try.yaml --instances 2 --service",
            script: "sleep 100",
            with: ["TERN_SABOTAGE": "isolate,pause,kill"]
        )
        #expect(
            try shell.history().faults.map(\.outcome) == [.ineffective, .ineffective, .ineffective]
        )
    }

    @Test func `a program that is stopped must be declared a service`() async throws {
        let shell = try self.shell("duration: 1s")
        let output = try await shell.expect(2, "run try.yaml", script: "sleep 100")
        #expect(output.contains("--wait") && output.contains("--service"))
    }

    @Test func `the lab does not let Python write a line in pieces`() async throws {
        try await self.shell("duration: 1s").expect(
            0,
            "run try.yaml --wait 30s",
            script: #"test -z "$PYTHONUNBUFFERED""#,
            with: ["PYTHONUNBUFFERED": "1"]
        )
    }

    @Test func `a program that must finish and does not is a violation`() async throws {
        let output = try await self.shell("duration: 300ms").expect(
            1,
            "run try.yaml --wait 100ms",
            script: "sleep 100"
        )
        #expect(output.contains("app1 did not exit within 100ms"))
    }
}
