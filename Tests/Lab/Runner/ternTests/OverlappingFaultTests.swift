import Platform
import TestSupport
import Testing

@Suite(.serialized) struct OverlappingFaultTests {
    @Test func `a member that outlives its kill is up after the heal`() async throws {
        try await Shell.use { shell in
            try #require(try await shell.tern("up", "--nodes", "1", "--store", "tern").status == 0)
            try #require(try await shell.tern("pause", "n1").status == 0)
            // A frozen process acts on the signal only when it runs again.
            #expect(try await shell.tern("kill", "n1", "-s", "TERM", "--for", "10ms").status == 2)
            _ = try await shell.tern("heal", "--all")
            let status = try await shell.tern("status").output
            #expect(!status.contains("stopped") && !status.contains("failed"), "\(status)")
            #expect(
                try await eventually { try await shell.tern("status").output.contains("n1 leads") }
            )
        }
    }

    /// No machine kills and starts a member within a millisecond, so each fault overruns.
    @Test func `faults that the schedule keeps apart do not overlap on a slow machine`()
        async throws
    {
        try await Shell.use { shell in
            let steps = (0..<4).map { "- {at: \(100 + $0)ms, fault: kill n1, for: 1ms}\n" }
            try shell.write(
                "apiVersion: tern/v1\nkind: Experiment\ncluster: one\nduration: 5s\n"
                    + "rate: 20\ncanary: false\nschedule:\n" + steps.joined(),
                to: "try.yaml"
            )
            let run = try await shell.tern("run", "try.yaml", "--store", "tern")
            let said = run.output + run.errors
            // On a busy machine the four restarts can take all of the load's time.
            let isSlow = said.contains("The test harness delayed") || said.contains("succeeded")
            #expect(run.status == 0 || run.status == 2 && isSlow, "\(said)")
            #expect(!said.contains("could not be injected") && !said.contains("did not"), "\(said)")
        }
    }
}
