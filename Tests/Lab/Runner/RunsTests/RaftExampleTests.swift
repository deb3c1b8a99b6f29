import Experiments
import Faults
import Histories
import LabEvents
import Platform
import TestSupport
import Testing

/// The sharper faults and checks of systems, on the Raft in `examples/raft`.
@Suite struct RaftExampleTests {
    private func shell(_ experiment: String) throws -> Shell {
        try Shell(
            experiment: "workload: {kind: set}\nrate: 40\nclientTimeout: 2s\n\(experiment)",
            cluster: "\(BuiltTool.repository())/examples/raft/cluster.yaml"
        )
    }

    private func run(_ shell: Shell, status: Int32, _ options: String...) async throws -> String {
        let result = try await shell.tern(["run", "try.yaml"] + options)
        #expect(result.status == status, "\(result.output)\(result.errors)")
        return result.output.replacing(/\s+/, with: " ")
    }

    @Test func `it survives reordering, crash points and a delay`() async throws {
        let shell = try self.shell(
            """
            duration: 9s
            sequential: true
            schedule:
              - {at: 1s, fault: slow @all @all 300ms --reorder --duplicate, for: 2s}
              - {at: 4s, fault: "kill raft2 --at sync:log", for: 500ms}
              - {at: 5s, fault: "delay raft3 100ms --at write", for: 1s}
              - {at: 7s, fault: "pause raft1 --at sync", for: 500ms}
            """
        )
        let output = try await self.run(shell, status: 0)
        #expect(output.contains("All 4 faults took effect") && output.contains("the same digest"))
    }

    @Test func `digests show a follower that has applied other entries`() async throws {
        // The cut leader takes writes that the next one replaces. No client reads from it afterwards.
        let shell = try self.shell(
            "duration: 14s\nschedule: [{at: 2s, fault: isolate @leader, for: 6s}]"
        )
        _ = try await self.run(shell, status: 1, "--flag", "bug=unchecked-commit")
        #expect(try Files.readText(shell.latest.verdict).contains("members-differ"))
    }

    @Test func `optional steps that cannot apply are skipped`() async throws {
        let shell = try self.shell(
            """
            duration: 8s
            schedule:
              - {at: 1s, fault: reset raft1 raft2, optional: true}
              - {at: 2s, fault: kill raft1, for: 4s}
              - {at: 4s, fault: pause raft1, for: 1s, optional: true}
            """
        )
        #expect(try await self.run(shell, status: 0).contains("2 of 3 steps were skipped"))
    }

    @Test func `a run in which too little acted is inconclusive`() async throws {
        let shell = try self.shell(
            "duration: 3s\nschedule: [{at: 1s, fault: reset raft1 raft2, optional: true}]"
        )
        #expect(try await self.run(shell, status: 2).contains("Too few faults were injected"))
    }

    @Test func `a dry run prints what the standard nemesis draws`() async throws {
        let shell = try self.shell("duration: 5m\nnemesis: standard")
        let output = try await self.run(shell, status: 0, "--dry-run", "--seed", "1")
        #expect(["seed 1 draws:", ": kill ", ": pause ", ": isolate "].allSatisfy(output.contains))
        _ = try await self.run(shell, status: 64, "--dry-run", "--duration", "5s")
    }
}
